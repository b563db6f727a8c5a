#!/usr/bin/env bash
# Runs samples/Tickets on three hosts that share nothing, kills silos, and checks that no sale is lost.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source samples/ThreeHosts/hosts.sh

program=artifacts/bin/Tickets/debug/Tickets.dll

# Every host gets the same settings, and finds out by its address which of the members it is. Real hosts also have names of their own.
export Raft__Secret="a secret for three hosts"
start() {
  start_silo "$1" "$program" --Raft:Members:0="$(address 1):11110" --Raft:Members:1="$(address 2):11110" --Raft:Members:2="$(address 3):11110"
}

[ -f "$program" ] || fail "$program is missing: dotnet build samples/Tickets"
make_hosts

echo "== three hosts start, and sell a seat once"
for host in 1 2 3; do start "$host"; done
for host in 1 2 3; do ask "$host" /health Healthy; done
ask 1 /A1/eve eve -X POST
ask 2 /A1/bob '"ok":false' -X POST

echo "== host 1 loses its power, and the others go on"
stop 1
ask 2 /B1/bob bob -X POST

echo "== host 1 comes back, and knows what it has missed"
start 1
ask 1 / B1

echo "== all hosts lose their power, and have lost no sale"
for host in 1 2 3; do stop "$host"; done
for host in 1 2 3; do start "$host"; done
for host in 1 2 3; do ask "$host" / B1; done
echo "== done"
