#!/usr/bin/env bash
# usage: build-released-programs.sh COMMIT FOLDER
# Builds COMMIT's programs into FOLDER/Silo, FOLDER/AgentHost and FOLDER/Cli, unless FOLDER exists.
# Exits with 77 if the commit is missing because the checkout is shallow or is not a clone.
set -euo pipefail
commit="$1" folder="$2"

# Several tests may need one commit at the same time.
mkdir -p "${folder%/*}"
exec 9> "$folder.lock"
flock 9
[ ! -d "$folder" ] || exit 0
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source deploy/build.sh

if ! git cat-file -e "$commit^{commit}" 2> /dev/null; then
    echo "this checkout lacks the released commit $commit: use a full clone, or run 'git fetch --unshallow'" >&2
    [ -e .git ] && [ "$(git rev-parse --is-shallow-repository)" != true ] || exit 77
    exit 1
fi

sources="$(mktemp -d)"
trap 'rm -rf "$sources" "$folder.$$"' EXIT
git archive "$commit" | tar -C "$sources" -xf -
programs=(Silo AgentHost Cli)
(cd "$sources" && echo "<Solution>$(printf '<Project Path="%s" />' {Silo,AgentHost,Cli}/*.csproj)</Solution>" > programs.slnx)
# Where clang is installed, the releases would choose llvm-objcopy, whose version 14 cannot strip a static program.
export ObjCopyName=objcopy
mesos_compile "$sources/programs.slnx" -p:RunAnalyzers=false -p:QuickBuild=true -p:ShouldUnsetParentConfigurationAndPlatform=false 9>&-

mkdir -p "$folder.$$"
for program in "${programs[@]}"; do
    cp -rL "$sources/artifacts/bin/$program/release" "$folder.$$/$program"
done
# This manifest of the web UI's files points into the sources, and the silo would not start once they are deleted.
rm -f "$folder.$$"/*/*.staticwebassets.runtime.json
mv -T "$folder.$$" "$folder"
