#!/usr/bin/env bash
# Copies the programs of the last build, and replaces their libraries by those of a test silo that was published with compiled code.
# The system tests start many processes, each of which would otherwise compile Orleans again.
#   eng/compile-ahead.sh && RAFT_TEST_PROGRAMS=$PWD/artifacts/programs dotnet test tests/RaftOrleans.SystemTests
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

published=artifacts/publish/compiled-ahead
rm -rf "$published" artifacts/programs
platform=$(dotnet msbuild tests/RaftOrleans.LibrarySilo -getProperty:NETCoreSdkPortableRuntimeIdentifier)
dotnet publish tests/RaftOrleans.LibrarySilo --configuration Debug --runtime "$platform" --output "$published" --verbosity quiet

mkdir artifacts/programs
for project in src/*.{Silo,Client}/*.csproj tests/*{Silo,.SystemTests}/*.csproj samples/*/*.csproj; do
  name=$(basename "$project" .csproj)
  cp -R "artifacts/bin/$name/debug" "artifacts/programs/$name"
  for library in "artifacts/programs/$name"/*.dll; do
    # A program may have another version of a package than that silo.
    if cmp --silent "$library" "artifacts/bin/RaftOrleans.LibrarySilo/debug/${library##*/}"; then
      ln -f "$published/${library##*/}" "$library"
    fi
  done
done
