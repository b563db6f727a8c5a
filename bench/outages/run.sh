#!/usr/bin/env bash
# Measures how long writes wait under faults of the network, beside etcd:
#   bench/outages/run.sh [arguments of the command 'outages']
# Each of the three members gets a network namespace, and the benchmark routes between them. Nothing leads out of these namespaces,
# and they end with the benchmark. It needs root, iproute2 and nftables.
set -o errexit -o nounset

fail() {
  echo "$1" >&2
  exit 2
}

((EUID == 0)) || fail "The faults need root."
for tool in ip nft unshare; do
  command -v $tool > /dev/null || fail "The faults need the program $tool."
done

# The namespaces have no route to NuGet, so the build comes first.
root=$(cd "$(dirname "$0")/../.." && pwd)
dotnet build "$root/bench/RaftOrleans.SideBySide" --configuration Release --verbosity quiet >&2

export BENCH_MEMBER_NETWORK=10.61
exec unshare --net --mount bash -o errexit -c '
  mkdir -p /run/netns && mount -t tmpfs netns /run/netns
  ip link set lo up
  echo 1 > /proc/sys/net/ipv4/ip_forward
  for n in 0 1 2; do
    ip netns add member$n
    ip link add to$n type veth peer name eth0 netns member$n
    ip address add $BENCH_MEMBER_NETWORK.$n.1/24 dev to$n
    ip link set to$n up
    ip -netns member$n -batch - <<< "link set lo up
      address add $BENCH_MEMBER_NETWORK.$n.2/24 dev eth0
      link set eth0 up
      route add default via $BENCH_MEMBER_NETWORK.$n.1"
  done
  nft "add table ip bench; add chain ip bench faults { type filter hook forward priority 0; }"
  exec "$@"' - "$root/artifacts/bin/RaftOrleans.SideBySide/release/RaftOrleans.Rehearsal" outages "$@"
