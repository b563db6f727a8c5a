#!/usr/bin/env bash
# Compares the public surface of every assembly in src/ with that of the released commits, which eng/released lists as text.
#   eng/public-api.sh                 builds the solution and compares; eng/released/accepted.txt explains how to accept a difference
#   eng/public-api.sh --no-build      compares the last debug build
#   eng/public-api.sh list <commit>   builds that commit and adds it to the listings, or replaces what they say of it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
tool=artifacts/bin/RaftOrleans.PublicApi/debug/RaftOrleans.PublicApi.dll

build() { dotnet build "$@" -v quiet -p:RunAnalyzers=false </dev/null; }

case "$#:${1:-}" in
  0:)
    build
    dotnet "$tool" check .
    ;;
  1:--no-build)
    dotnet "$tool" check .
    ;;
  2:list)
    release=$(git rev-parse --verify "$2^{commit}" | cut -c 1-7)
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    git archive "$release" | tar -x -C "$work"
    build eng/PublicApi

    # Early commits have another layout of their output, and leave Orleans out unless they find it.
    for project in "$work"/src/*/*.csproj; do
      build "$project" -p:UseOrleans=true -p:ArtifactsPath="$work/artifacts"
    done
    dotnet "$tool" list . "$release" "$work"
    ;;
  *)
    echo "usage: eng/public-api.sh [--no-build | list <commit>]" >&2
    exit 2
    ;;
esac
