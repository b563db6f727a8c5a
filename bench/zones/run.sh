#!/usr/bin/env bash
# Runs RaftOrleans.SideBySide as if each process were in another zone of a cloud, with its disk across the network:
#   bench/zones/run.sh [--round-trip <ms>] [--sync <ms>] [arguments of the benchmark]
# Both delays default to 1 ms, and add to the time that the machine takes. It needs root, Linux 5.5, iproute2 and a C compiler.
# The benchmark runs in its own network namespace, so other programs are not delayed.
set -o errexit -o nounset

fail() {
  echo "$1" >&2
  exit 2
}

export BENCH_ROUND_TRIP_MS=1 BENCH_SYNC_MS=1
while [[ ${1-} == --round-trip || ${1-} == --sync ]]; do
  [[ ${2-} =~ ^[0-9]{1,3}(\.[0-9]+)?$ ]] || fail "$1 is '${2-}'; it must be 0 to 999 milliseconds."
  if [[ $1 == --sync ]]; then BENCH_SYNC_MS=$2; else BENCH_ROUND_TRIP_MS=$2; fi
  shift 2
done

((EUID == 0)) || fail "The delays need root."
for tool in cc ip tc unshare; do
  command -v $tool > /dev/null || fail "The delays need the program $tool."
done

# The namespace has no route to NuGet, so the build comes first.
root=$(cd "$(dirname "$0")/../.." && pwd)
programs=$root/artifacts/bin/RaftOrleans.SideBySide/release
dotnet build "$root/bench/RaftOrleans.SideBySide" --configuration Release --verbosity quiet >&2
cc -O2 -Wall "$root/bench/zones/delay.c" -o "$programs/delay"

# Each packet of loopback leaves through the tunnel "zones", and returns from there with its local addresses.
exec unshare --net bash -o errexit -c '
  ip tuntap add dev zones mode tun
  for device in lo zones; do ip link set dev $device mtu 9000 txqueuelen 20000 up; done
  ip address add 127.0.0.2/32 dev zones
  settings=/proc/sys/net/ipv4/conf
  echo 1 | tee $settings/zones/{route_localnet,accept_local} > /dev/null
  echo 0 | tee $settings/{all,zones}/rp_filter > /dev/null
  tc qdisc replace dev lo clsact
  tc filter add dev lo egress protocol ip u32 match ip dst 127.0.0.0/8 action mirred egress redirect dev zones
  exec "$@"' - "$programs/delay" zones "$BENCH_ROUND_TRIP_MS" "$BENCH_SYNC_MS" "$programs/RaftOrleans.Rehearsal" "$@"
