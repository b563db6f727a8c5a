#!/usr/bin/env bash
# Runs this sample on three hosts and cuts one of them off. Each cart is a grain with one activation, so the host that is cut off must end its
# carts before the others open them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source samples/ThreeHosts/hosts.sh

folder=artifacts/bin/Carts/debug
carts=$(seq 12)
ended="ends its [1-9][0-9]* activations"

export Orleans__Clustering__ProviderType=Raft Orleans__Clustering__Secret="a secret for three hosts" Orleans__GrainDirectory__Default__ProviderType=Raft
for host in 1 2 3; do export "Orleans__Clustering__Members__$((host - 1))=$(address "$host"):11110"; done

[ -f "$folder/Carts.dll" ] || fail "$folder/Carts.dll is missing: dotnet build samples/Carts"
make_hosts

echo "== three hosts start, and each opens carts"
for host in 1 2 3; do start_silo "$host" "$folder/Carts.dll" --contentRoot="$PWD/$folder"; done
for cart in $carts; do ask $((cart % 3 + 1)) "/$cart/apple" apple -X POST; done

echo "== host 3 is cut off, and the others open its carts"
on 0 ip link set port3 down
for cart in $carts; do ask 1 "/$cart" apple; done
grep -q "$ended" "$work/host-3.log" || fail "host 3 has not ended its carts before"

echo "== host 3 opens none"
for cart in $carts; do
  if on 3 curl -s -f -m 1 "$(url 3 "/$cart")"; then fail "host 3 still serves cart $cart"; fi
done
echo "== done"
