#!/usr/bin/env bash
# Reads the packages that 'eng/packages.sh pack' has left in artifacts/feed.
#   eng/package-contents.sh check     checks their notices, paths, runtimes and dependencies, and that planted faults fail these checks
#   eng/package-contents.sh compare   packs a copy of the sources in another folder, and compares the assemblies
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
top=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
notices=THIRD-PARTY-NOTICES.txt

fail() { echo "eng/package-contents.sh: $*" >&2; exit 1; }

# unpack <feed> <folder>
unpack() {
  local package
  for package in "$1"/*nupkg; do python3 -m zipfile --extract "$package" "$2/${package##*/}"; done
}

# foreign_files: each library, font or script of others, and each of our assemblies that embeds a font.
foreign_files() {
  find . -type f \( -regex '.*\.\(dll\|exe\|so\|dylib\|wasm\|woff2?\|ttf\|otf\)' -o -path '*/_framework/*.js' \) \
    ! -name 'RaftOrleans.*' ! -name raft.dll
  grep -rlaF wOF2 --include 'RaftOrleans.*.dll' --include raft.dll . || true
}

# is_credited <file>: whether the nearest notices above the file name it. The site adds a hash to most names, and turns .dll into .wasm.
is_credited() {
  local folder=${1%/*} name=${1##*/}
  until [ -f "$folder/$notices" ]; do
    [ "$folder" != . ] || return 1
    folder=${folder%/*}
  done
  if [[ $1 == */_framework/* ]]; then name=${name%.*.*}.${name##*.}; fi
  grep '^  Files: ' "$folder/$notices" | tr ' ' '\n' | grep -xF -e "${1##*/}" -e "$name" -e "${name/%.wasm/.dll}" >/dev/null
}

# faults: one line for each fault of the packages in this folder.
faults() {
  local file
  foreign_files | while read -r file; do is_credited "$file" || echo "$file has no notice"; done

  # Assemblies hold the strings of their code in UTF-16.
  find . -type f ! -name '*.br' ! -name '*.gz' \( -name 'RaftOrleans*' -o -name 'raft.*' -o -name '*.json' -o -name "$notices" \) |
    while read -r file; do
      if tr -d '\0' <"$file" | grep -aF "$top/" >/dev/null; then echo "$file holds the folder of its build"; fi
    done

  find . -name '*.runtimeconfig.json' | while read -r file; do
    grep -q '"rollForward": "Major"' "$file" || echo "$file does not start on a later .NET"
  done

  # Directory.Packages.props gives the reasons for these bounds.
  grep -rhoE --include '*.nuspec' '<dependency id="[^"]*" version="[^"]*[])]"' . |
    grep -vE 'id="(RaftOrleans[^"]*|Microsoft\.Orleans\.[^"]*|RocksDB)"' | sed 's/$/ has an upper bound/' || true
}

# rejects_license <element of a manifest>: whether the notices fail for a package that declares its license in this way.
rejects_license() {
  mkdir -p "$work/planted/1.0.0"
  echo "<package><metadata><id>Planted</id><version>1.0.0</version><authors>A</authors>$1</metadata></package>" \
    >"$work/planted/1.0.0/planted.nuspec"
  echo "<Project><Import Project='$top/eng/notices/Notices.targets' />
    <ItemGroup><BundledFile Include='planted/1.0.0/Planted.dll' /></ItemGroup></Project>" >"$work/planted.proj"
  ! dotnet msbuild "$work/planted.proj" -t:WriteNotices -nodeReuse:false >"$work/log" && grep -q "Planted 1.0.0 has the license" "$work/log"
}

plant_faults() {
  local found fault tool=(RaftOrleans.Tool.*/tools/*/any) host=(RaftOrleans.Host.*/tools/*/any) library=(RaftOrleans.Storage.*.nupkg)
  rm "${tool[0]}/$notices" "${host[0]}/lab/$notices"
  touch "${host[0]}/Planted.dll" "${library[0]}/planted.so"
  echo "$top/src" | iconv -t UTF-16LE >>"${tool[0]}/raft.dll"
  sed -i.old /rollForward/d "${tool[0]}/raft.runtimeconfig.json"
  echo '<dependency id="Planted" version="[1.0.0, 2.0.0)" />' >>"${library[0]}/RaftOrleans.Storage.nuspec"
  found=$(faults)
  for fault in {YamlDotNet.dll,RaftOrleans.Web.dll,'dotnet.native.*.wasm',Planted.dll,planted.so}' has no notice' \
    'raft.dll holds the folder' 'does not start on a later' 'Planted.* has an upper bound'; do
    grep -q "$fault" <<<"$found" || fail "the check misses a planted fault: $fault"
  done

  rejects_license '<license type="expression">GPL-3.0-only</license>' || fail "the notices accept a license that is not on the list"
  rejects_license '' || fail "the notices accept a package without a license"
}

check() {
  local found
  unpack artifacts/feed "$work/here"
  cd "$work/here"
  found=$(faults)
  [ -z "$found" ] || fail "the packages have faults:"$'\n'"$found"
  echo "package contents: $(foreign_files | wc -l) files with works of others, all credited"
  plant_faults
}

# assemblies <folder>: the hash and the name of each.
assemblies() { (cd "$1" && find . -name '*.dll' -o -name '*.wasm' -o -name '*.pdb' | sort | xargs shasum); }

# The symbols name the commit, so the copy is a clone, with the files of the working tree.
compare() {
  local copy=$work/another/folder
  git clone --quiet --shared --no-checkout . "$copy"
  git -C "$copy" remote remove origin
  if git remote get-url origin >"$work/origin" 2>/dev/null; then git -C "$copy" remote add origin "$(<"$work/origin")"; fi
  git -C "$copy" reset --quiet "$(git rev-parse HEAD)"
  git ls-files -z --cached --others --exclude-standard | tar --create --null --ignore-failed-read --files-from - | tar --extract -C "$copy"
  (cd "$copy" && _BlazorBrotliCompressionLevel=Fastest dotnet pack -p:Version="$(<"$top/artifacts/feed/version")" --output feed) \
    >"$work/log" 2>&1 || fail "the copy could not be packed: $(<"$work/log")"

  unpack artifacts/feed "$work/here"
  unpack "$copy/feed" "$work/there"
  assemblies "$work/here" >"$work/here.txt"
  assemblies "$work/there" >"$work/there.txt"
  diff "$work/here.txt" "$work/there.txt" || fail "a build in another folder gives other assemblies"
  echo "package contents: $(wc -l <"$work/here.txt") assemblies and symbol files are the same in another folder"
}

case "$#:${1:-}" in
  1:check | 1:compare) "$1" ;;
  *) fail "usage: eng/package-contents.sh check | compare" ;;
esac
