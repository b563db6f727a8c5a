# shellcheck shell=bash
# Three hosts on one machine, for the scripts of the samples: network namespaces with an address and a directory each. Needs Linux, root,
# iproute2 and curl. Nothing is left when the script ends.
work=$(mktemp -d)
silos=(0 0 0 0)

address() { echo "10.77.0.$1"; }
on() { local host=$1; shift; ip netns exec "raft-$$-$host" "$@"; }
url() { echo "http://$(address "$1"):8080$2"; }

clean() {
  for silo in "${silos[@]}"; do
    if [ "$silo" != 0 ]; then kill -9 "$silo" 2>/dev/null || true; wait "$silo" 2>/dev/null || true; fi
  done
  for host in 0 1 2 3; do ip netns del "raft-$$-$host" 2>/dev/null || true; done
  rm -rf "$work"
}
trap clean EXIT

# Host 0 is the switch between the others.
make_hosts() {
  for host in 0 1 2 3; do ip netns add "raft-$$-$host"; done
  on 0 ip link add switch type bridge
  on 0 ip link set switch up
  for host in 1 2 3; do
    on 0 ip link add "port$host" type veth peer name eth0 netns "raft-$$-$host"
    on 0 ip link set "port$host" master switch up
    on "$host" ip addr add "$(address "$host")/24" dev eth0
    on "$host" ip link set eth0 up
    on "$host" ip link set lo up
  done
}

# start_silo <host> <program> [settings]
start_silo() {
  local host=$1
  shift

  # Not by the function above: then $! would be a shell that waits for the silo, and the silo would survive it.
  ip netns exec "raft-$$-$host" dotnet "$@" --urls "$(url "$host" "")" --Raft:Name="host-$host" --Raft:Data="$work/host-$host" >>"$work/host-$host.log" 2>&1 &
  silos[$host]=$!
}

stop() { kill -9 "${silos[$1]}"; wait "${silos[$1]}" 2>/dev/null || true; silos[$1]=0; }

fail() { echo "$1"; exit 1; }

# ask <host> <path> <text> [curl's options]: asks until the answer holds the text.
ask() {
  local host=$1 path=$2 text=$3 answer=""
  shift 3
  for _ in $(seq 120); do
    answer=$(on "$host" curl -s -m 5 "$@" "$(url "$host" "$path")" || true)
    if [[ $answer == *"$text"* ]]; then echo "host $host: $answer"; return; fi
    sleep 0.5
  done
  tail -20 "$work/host-$host.log"
  fail "host $host has not answered '$text' but '$answer'; its log ends as above"
}
