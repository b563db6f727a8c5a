#!/usr/bin/env bash
# Runs a command with a PostgreSQL server of its own: a free port of loopback, data in a temporary directory, both gone at the end.
#     eng/postgresql.sh dotnet test tests/RaftOrleans.SystemTests
# The command finds its connection string in RAFT_TEST_POSTGRESQL. Where there is no PostgreSQL and it cannot be installed, that is said,
# and the command runs without: tests that need it are skipped with the reason.
set -euo pipefail

find_programs() { dirname "$(command -v initdb || ls /usr/lib/postgresql/*/bin/initdb 2>/dev/null | sort -V | tail -1)" 2>/dev/null; }

# As root on Debian the package can be had; the server of the package is not used, and must not be started.
if [ -z "$(find_programs)" ] || [ "$(find_programs)" = . ]; then
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    mkdir -p /etc/postgresql-common
    [ -e /etc/postgresql-common/createcluster.conf ] || echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf
    { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql; } >/dev/null 2>&1 || true
  fi
fi
programs=$(find_programs)
if [ -z "$programs" ] || [ "$programs" = . ]; then
  echo "PostgreSQL is not there and could not be installed; what needs it is skipped." >&2
  exec "$@"
fi

# The server refuses to run as root; the package has a user for it.
as_owner() { if [ "$(id -u)" = 0 ]; then (cd / && setpriv --reuid=postgres --regid=postgres --init-groups "$@"); else "$@"; fi; }

directory=$(mktemp -d "${TMPDIR:-/tmp}/raft-postgresql.XXXXXX")
if [ "$(id -u)" = 0 ]; then chown postgres "$directory"; fi
stop() {
  as_owner "$programs/pg_ctl" --pgdata="$directory/data" --mode=immediate --silent stop >/dev/null 2>&1 || true
  rm -rf "$directory"
}
trap stop EXIT

as_owner "$programs/initdb" --pgdata="$directory/data" --username=raft --auth=trust --encoding=UTF8 --locale=C --no-sync >/dev/null
started=false
for _ in 1 2 3 4 5; do
  port=$((20000 + RANDOM % 10000))
  if as_owner "$programs/pg_ctl" --pgdata="$directory/data" --log="$directory/log" --wait --silent \
    --options="-c listen_addresses=127.0.0.1 -c port=$port -c unix_socket_directories=$directory" start >/dev/null; then
    started=true
    break
  fi
done
if [ "$started" = false ]; then
  echo "PostgreSQL does not start:" >&2
  cat "$directory/log" >&2
  exit 1
fi

export RAFT_TEST_POSTGRESQL="Host=127.0.0.1;Port=$port;Database=postgres;Username=raft"
"$@"
