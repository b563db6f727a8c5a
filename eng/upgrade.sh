#!/usr/bin/env bash
# Takes three silos under load from one commit to another, back, and forward again, and then raises the version of the cluster.
#   eng/upgrade.sh <old commit> <new commit> [options of the rehearsal, such as --logs <directory>]
#   eng/upgrade.sh <old commit> <new commit> --only-build    builds the programs, which stay in artifacts/upgrade for later runs
# In place of the new commit, 'built' takes the last debug build of bench/RaftOrleans.SideBySide. --one-way leaves out the way back.
# With --open-ports, the old silos have a secret and open ports; the steps of the changelog then end with protected ones.
# It exits with 1 if a typed command fails, a write is lost or doubled, or the history is not linearizable. The driver is that of the new commit.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

if [ $# -lt 2 ]; then
  echo "usage: eng/upgrade.sh <old commit> <new commit> [options of the rehearsal]" >&2
  exit 2
fi

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

program_of() {
  if [ "$1" = built ]; then
    echo "$root/artifacts/bin/RaftOrleans.SideBySide/debug"
  else
    echo "$root/artifacts/upgrade/$(git -C "$root" rev-parse "$1^{commit}")"
  fi
}

# Builds the rehearsals of a commit, unless an earlier run has. Older commits have a project of their own for them.
build() {
  local project=RaftOrleans.SideBySide program tree
  program=$(program_of "$1")
  [ ! -d "$program" ] || return 0
  tree=$(mktemp -d --tmpdir="$work")
  git -C "$root" archive "$1" | tar -x -C "$tree"
  if [ -d "$tree/bench/RaftOrleans.Rehearsal" ]; then project=RaftOrleans.Rehearsal; fi

  # An earlier commit may target an earlier .NET. This SDK builds it too, and this runtime runs it.
  rm "$tree/global.json"
  dotnet build "$tree/bench/$project" -c Release -v quiet -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:RollForward=Major \
    </dev/null >&2

  # An interrupted copy must not count as built.
  mkdir -p "$program.part"
  cp -R "$tree/artifacts/bin/$project/release/." "$program.part"
  mv "$program.part" "$program"
}

for commit in "$1" "$2"; do
  if [ "$commit" = built ]; then
    [ -d "$(program_of built)" ] || { echo "there is no build yet; run: dotnet build bench/RaftOrleans.SideBySide" >&2; exit 2; }
  elif ! git -C "$root" rev-parse --quiet --verify "$commit^{commit}" >/dev/null; then
    echo "'$commit' is not a commit" >&2
    exit 2
  elif ! git -C "$root" grep --quiet 'class VersionGate' "$commit" -- src; then
    echo "$commit has no version gate, so its silos cannot run beside others; an upgrade from it needs a stop of all silos" >&2
    exit 2
  fi
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build "$1"
build "$2"
[ "${3:-}" != --only-build ] || exit 0
"$(program_of "$2")/RaftOrleans.Rehearsal" upgrade --old "$(program_of "$1")" "${@:3}"
