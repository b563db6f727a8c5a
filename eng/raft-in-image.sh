#!/bin/sh
# The command raft in the images. It takes the token of the container's host, or the secret of its application.
export RAFT_TOKEN="${RAFT_TOKEN:-${RAFT_Http__Token:-}}" RAFT_SECRET="${RAFT_SECRET:-${Raft__Secret:-}}"
exec dotnet "$(dirname "$0")/../raft.dll" "$@"
