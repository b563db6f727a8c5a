#!/usr/bin/env bash
# Runs the tests that use Orleans with its newest 10.x, or with the version that is named.
#   eng/newest-orleans.sh [<version>]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

newest() {
  dotnet restore src/RaftOrleans.Grains >&2
  dotnet list src/RaftOrleans.Grains package --outdated --highest-minor --format json |
    jq --raw-output '.. | objects | select(.id == "Microsoft.Orleans.Server") | .latestVersion'
}

version=${1:-$(newest)}
version=${version:-$(dotnet msbuild src/RaftOrleans.Grains -getProperty:OrleansVersion)}
echo "Orleans $version"

# A member that has become obsolete still works.
status=0
for project in Grains Testing Silo; do
  dotnet test "tests/RaftOrleans.$project.Tests" -p:OrleansVersion="$version" -p:TreatWarningsAsErrors=false || status=1
done
exit "$status"
