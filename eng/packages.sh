#!/usr/bin/env bash
# Packs the working tree, installs the tools into an empty directory, does the main things with them, and builds an application and a test.
#   eng/packages.sh [<dir>]     does all of it; the packages stay in that directory, or in artifacts/feed
#   eng/packages.sh pack | try  does only the first step, or only the others
#   eng/packages.sh try-main    tries only the tools and one application
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

top=$PWD
work=$(mktemp -d)
case ${1:-} in
  pack | try | try-main) steps=$1 feed=$top/artifacts/feed ;;
  *) steps="pack try" feed=$(realpath -m "${1:-artifacts/feed}") ;;
esac
server=""
trap 'if [ -n "$server" ]; then kill "$server" 2>/dev/null || true; wait "$server" 2>/dev/null || true; fi; rm -rf "$work"' EXIT

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
export DOTNET_ROOT

fail() { echo "eng/packages.sh: $*" >&2; exit 1; }

# quietly <command...>: shows the output only if the command fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "failed: $*"; }; }

# expect <text> <command...>: the command prints the text.
expect() {
  local wanted=$1 output
  shift
  output=$("$@" 2>&1) || fail "'$*' failed: $output"
  [[ $output == *"$wanted"* ]] || fail "'$*' printed '$output', wanted is '$wanted'"
}

# start <text> <command...>: starts a server, and waits until it has printed the text. Its output is in $printed.
start() {
  local wanted=$1 line
  shift
  exec 3< <(exec "$@" 2>&1)
  server=$!
  printed=""
  until [[ $printed == *"$wanted"* ]]; do
    IFS= read -r -t 60 line <&3 || fail "'$*' is not ready: $printed"
    printed+="$line"$'\n'
  done
}

stop() {
  kill "$server"
  wait "$server" || fail "the server ended with code $?"
  server=""
}

if [[ $steps == pack* ]]; then
  # A version of its own, because NuGet takes packages that it knows from its cache.
  version=$(dotnet msbuild src/RaftOrleans.Grains -getProperty:VersionPrefix)-check.$(date +%s)
  rm -rf artifacts/feed
  quietly dotnet pack -p:Version="$version" --output "$feed"
  echo "$version" >"$feed/version"
fi
[[ $steps == *try* ]] || exit 0

version=$(<"$feed/version")
for package in RaftOrleans RaftOrleans.{Consensus,Core,Dashboard,Lab,Library,RocksDb,Simulation,Storage,Testing,Verification,Host,Tool}; do
  [ -f "$feed/$package.$version.nupkg" ] || fail "there is no package $package"
done

mkdir "$work/empty" "$work/app" "$work/test" "$work/cluster"
cd "$work/empty"
quietly dotnet tool install RaftOrleans.Tool --version "$version" --add-source "$feed" --tool-path "$work/tools"
PATH=$work/tools:$PATH
[ -z "$(find "$work/tools" -iname '*rocksdb*')" ] || fail "the console brings RocksDB, which it should borrow from the host"
expect "leader-crash holds" raft scenario run leader-crash
expect "dotnet tool install RaftOrleans.Host" bash -c "raft scenario run leader-crash --on orleans || true"
expect "wrote node.py" raft node new python
quietly dotnet tool install RaftOrleans.Host --version "$version" --add-source "$feed" --tool-path "$work/tools"
expect "leader-crash holds" raft scenario run leader-crash --on orleans
expect "win-x64" find "$work/tools" -name rocksdb.dll

# The main job: a leader is elected, a value is written, the leader crashes, the value is still there, the network is split and healed.
start "ready http" raft-silo --port 0 --node-ports off --Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort=0
RAFT_SERVER=$(sed -n 's/^ready //p' <<<"$printed")
export RAFT_SERVER
expect "raft demo" echo "$printed"
expect "leader-crash holds" raft scenario run leader-crash --on host
expect "committed" raft set x 42
crashed=$(raft crash leader | grep -o 'n[0-9]*$') || fail "no leader could be crashed"
expect "42" raft get x
expect "restarted" raft restart "$crashed"
expect "isolated" raft isolate leader
expect "committed" raft set x 43
expect "healed" raft heal
expect "43" raft get x
silo_port=$(raft silos | grep -o 'silo-[0-9]*' | head -1 | cut -d - -f 2)
stop
unset RAFT_SERVER

# project <sdk> <package...>: a program that references the packages. What this machine already has of other packages is used.
project() {
  cat >app.csproj <<XML
<Project Sdk="$1">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <NuGetAudit>false</NuGetAudit>
    <!-- A package source may lack the lowest version of an indirect dependency. -->
    <NoWarn>NU1603</NoWarn>
    <RestoreAdditionalProjectSources>$feed</RestoreAdditionalProjectSources>
    <RestoreFallbackFolders>$(dotnet nuget locals global-packages --list | sed 's/^global-packages: //')</RestoreFallbackFolders>
    <RestorePackagesPath>$work/packages</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
$(for package in "${@:2}"; do echo "    <PackageReference Include=\"$package\" Version=\"$version\" />"; done)
  </ItemGroup>
</Project>
XML
}

# A sample with the package in place of the project, and with the dashboard. The silo before has left its port.
cd "$work/app"
cp "$top"/samples/Tickets/*.cs .
sed 's/^app\.Run();/app.MapRaftDashboard().AllowAnonymous();\n&/' "$top"/samples/Tickets/Program.cs >Program.cs
project Microsoft.NET.Sdk.Web RaftOrleans RaftOrleans.Dashboard
quietly dotnet build --output "$work/app/out"
[ ! -e out/RaftOrleans.Lab.dll ] || fail "the dashboard brings the laboratory into an application"
if grep -q '"assetType": "native"' obj/project.assets.json; then fail "the package RaftOrleans brings native code into an application"; fi
start "Application started" dotnet out/app.dll --urls http://127.0.0.1:0 --Raft:Data="$work/sales" --Raft:Port="$silo_port" --Raft:GatewayPort=0
address=$(grep -o 'http://127.0.0.1:[0-9]*' <<<"$printed" | head -1)
expect '"ok":true' curl --silent --show-error --max-time 60 --request POST "$address/A1/eve"
expect '"ok":false' curl --silent --show-error --max-time 60 --request POST "$address/A1/bob"
expect '<h2>Silos</h2>' curl --silent --show-error --max-time 60 "$address/raft"
stop

if [ "$steps" = try-main ]; then
  echo "packages: the tools and one application work"
  exit 0
fi

# A test of a class with a bug: its failing run opens in the console, which does not have the class.
cd "$work/test"
project Microsoft.NET.Sdk RaftOrleans.Simulation
cat >Program.cs <<'CSHARP'
using RaftOrleans;
using RaftOrleans.Simulation;

try
{
    RaftSimulation.Check<Stock>(seeds: 20, next: random => new Take(random.Next(4)), invariant: stock => stock.Left >= 0, traces: ".");
}
catch (RaftSimulationException failure)
{
    Console.WriteLine($"failed {failure.Run}");
}

public record Take(int Count) : ICommand<int>;

public class Stock : IApply<Take, int>
{
    public int Left { get; set; } = 10;

    public int Apply(Take command, long index) => Left -= Left > 0 ? command.Count : 0;
}
CSHARP
quietly dotnet build --output out
run=$(dotnet out/app.dll | sed -n 's/^failed //p')
expect 'Take {"count":' bash -c "raft replay '$run' || true"
expect 'Take {"count":' raft open "$run" --do "log n1"

# The test cluster, with a built-in scenario and a file beside the source.
cd "$work/cluster"
project Microsoft.NET.Sdk RaftOrleans.Testing
cp "$top"/tests/RaftOrleans.Testing.Tests/follower-crash.yaml .
cat >Program.cs <<'CSHARP'
using RaftOrleans.Testing;

Console.WriteLine($"{(await RaftTestCluster.RunScenarioAsync("follower-crash.yaml")).World} {(await RaftTestCluster.RunScenarioAsync("lying-fsync")).World}");
CSHARP
quietly dotnet build --output out
expect "orleans simulated" dotnet out/app.dll

# follow <page>: saves the files of a page of the guide, and runs its blocks marked 'sh' with the packages of this build.
follow() {
  awk -v version="$version" '
    /^<!-- file: / { file = $3 }
    /^```$/ { if (file) print "END-OF-FILE"; file = copying = "" }
    copying { print $0 (/^dotnet add package/ ? " --version " version : "") }
    /^```[a-z]/ { copying = file || /^```sh$/; if (file) print "cat >" file " <<\"END-OF-FILE\"" }
  ' "$top/docs/guide/$1" >page.sh
  bash -e page.sh
}

mkdir "$work/guide"
cd "$work/guide"
project Microsoft.NET.Sdk
sed '/<OutputType>\|<TargetFramework>/d; s/<Project .*/<Project>/' app.csproj >Directory.Build.props
rm app.csproj
expect "$(grep -o '^Passed!.*Total: *1,' "$top/docs/guide/04-test-on-testinghost.md" || echo 'a result in the page')" \
  follow 04-test-on-testinghost.md
expect "out/Tickets.dll" follow 08-first-application.md

# An application in one file serves. Built for native AOT, with trimming or without reflection in JSON, it names the property to change.
mkdir "$work/file"
cd "$work/file"
project Microsoft.NET.Sdk.Web RaftOrleans
sed '/<OutputType>\|<TargetFramework>/d; s/<Project .*/<Project>/' app.csproj >Directory.Build.props
rm app.csproj
cat >app.cs <<'CSHARP'
#:sdk Microsoft.NET.Sdk.Web
using RaftOrleans;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.AddRaftSilo();
builder.Services.AddRaftGroup<Till>("till", nodes: 3);
using IHost host = builder.Build();
await host.StartAsync();
Console.WriteLine($"paid {await host.Services.GetRequiredService<IRaftGroup<Till>>().SendAsync(new Pay(10))}");
await host.StopAsync();

public sealed record Pay(int Amount) : ICommand<int>;

public sealed class Till : IApply<Pay, int>
{
    public int Sum { get; set; }

    public int Apply(Pay command, long index) => Sum += command.Amount;
}
CSHARP
# in_one_file <verb> <property...>: builds the application with these directives. The text that is expected tells whether it has failed.
in_one_file() {
  { head -1 app.cs; for property in "${@:2}"; do echo "#:property $property"; done; tail -n +2 app.cs; } >variant.cs
  XDG_DATA_HOME=$work Raft__AllowInMemory=true Raft__Port=$silo_port Raft__GatewayPort=0 timeout 180 dotnet "$1" variant.cs || true
}
ulimit -c 0
expect "paid 10" in_one_file run
expect "Set PublishAot=false" in_one_file run PublishAot=true
expect "Set JsonSerializerIsReflectionEnabledByDefault=true" in_one_file run JsonSerializerIsReflectionEnabledByDefault=false
expect "error RAFT001" in_one_file publish PublishAot=true
expect "error RAFT002" in_one_file publish PublishTrimmed=true
expect "warning RAFT003" in_one_file publish PublishTrimmed=true TrimMode=partial JsonSerializerIsReflectionEnabledByDefault=true \
  TreatWarningsAsErrors=false
expect "Set PublishTrimmed=false" bash -c "timeout 60 artifacts/variant/variant || true"

# Grain state on disk. The second start reads what the first has written, and the console reads and recovers it with the host's engine.
mkdir "$work/disk"
cd "$work/disk"
project Microsoft.NET.Sdk.Web RaftOrleans RaftOrleans.RocksDb
cat >Program.cs <<'CSHARP'
using Orleans.Storage;
using RaftOrleans;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.AddRaftSilo();
builder.UseOrleans(silo => silo.AddRaftGrainStorageAsDefault());
using IHost host = builder.Build();
await host.StartAsync();
IGrainStorage storage = host.Services.GetRequiredKeyedService<IGrainStorage>("Default");
GrainState<int> count = new();
await storage.ReadStateAsync("count", GrainId.Create("counter", "1"), count);
Console.WriteLine($"the count is {count.State}");
for (count.State++; count.State <= 200; count.State++)
{
    await storage.WriteStateAsync("count", GrainId.Create("counter", "1"), count);
}

await host.StopAsync();
CSHARP
quietly dotnet build --output out
on_disk=(dotnet out/app.dll --Raft:Engine=RocksDb --Raft:Data="$work/states" --Raft:SnapshotEntries=20 --Raft:Port="$silo_port" --Raft:GatewayPort=0)
expect "the count is 0" "${on_disk[@]}"
expect "the count is 200" "${on_disk[@]}"
expect ".sst" find "$work/states" -name '*.sst'
expect "intact" raft log --dir "$work/states"
quietly dotnet tool install RaftOrleans.Tool --version "$version" --add-source "$feed" --tool-path "$work/alone"
expect "dotnet tool install RaftOrleans.Host" bash -c "'$work/alone/raft' log --dir '$work/states' || true"
quietly raft recover "$work/states" --to "$work/recovered.backup"
echo "packages: all installed and used"
