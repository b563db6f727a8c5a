name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    # The long tier runs every night. A dependency can also get an advisory or a new version without a commit here.
    - cron: '17 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: dotnet build
      - run: dotnet test --no-build

  # The script installs Debian's packages, and its tests create network namespaces.
  # A scheduled or manual run adds the long tier.
  tiers:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      TIERS: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || '' }}
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl gcc git iproute2 libc6-dev libicu72 \
            libatomic1 postgresql procps python3
      - uses: actions/checkout@v5
        with:
          # The rolling upgrade builds the last release.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD" && .ci/run ${TIERS:+"$TIERS"}

  # The packages accept any later 10.x. A release of Orleans must not fail an unrelated pull request.
  newest-orleans:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: eng/newest-orleans.sh

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # An advisory is a warning, and warnings are errors.
      - run: |
          for project in . tests/RaftOrleans.Dashboard.Tests bench/RaftOrleans.*; do
            dotnet restore "$project" -p:NuGetAudit=true -p:NuGetAuditMode=all
          done
