#!/usr/bin/env bash
# Takes three silos under load from one commit to another, back, and forward again, and then raises the version of the cluster.
#   eng/upgrade.sh <old commit> <new commit> [options of the rehearsal, such as --logs <directory>]
# It exits with 1 if a typed command fails, a write is lost or doubled, or the history is not linearizable. The driver is that of the new commit.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

if [ $# -lt 2 ]; then
  echo "usage: eng/upgrade.sh <old commit> <new commit> [options of the rehearsal]" >&2
  exit 2
fi

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

# Builds the rehearsals of a tree into its folder 'program'. Older commits have a project of their own for them.
build() {
  local project=RaftOrleans.SideBySide
  if [ -d "$1/bench/RaftOrleans.Rehearsal" ]; then project=RaftOrleans.Rehearsal; fi
  dotnet build "$1/bench/$project" -c Release -v quiet -p:RunAnalyzers=false </dev/null >&2
  mv "$1/artifacts/bin/$project/release" "$1/program"
}

for commit in "$1" "$2"; do
  if ! git -C "$root" rev-parse --quiet --verify "$commit^{commit}" >/dev/null; then
    echo "'$commit' is not a commit" >&2
    exit 2
  elif ! git -C "$root" grep --quiet 'class VersionGate' "$commit" -- src; then
    echo "$commit has no version gate, so its silos cannot run beside others; an upgrade from it needs a stop of all silos" >&2
    exit 2
  fi
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/old" "$work/new"
git -C "$root" archive "$1" | tar -x -C "$work/old"
git -C "$root" archive "$2" | tar -x -C "$work/new"
build "$work/old"
build "$work/new"
"$work/new/program/RaftOrleans.Rehearsal" upgrade --old "$work/old/program" "${@:3}"
