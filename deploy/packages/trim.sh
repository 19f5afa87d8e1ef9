#!/usr/bin/env bash
# deploy/packages/trim.sh RELEASE: removes what this system cannot use from a release folder, and stores equal assemblies once.
set -euo pipefail
shopt -s nullglob

[[ "$#" = 1 && -f "$1/VERSION" ]] || { echo "usage: trim.sh RELEASE, a folder that deploy/release.sh has made" >&2; exit 2; }
cd "$1"

find . \( -name '*.pdb' -o -name '*.dbg' -o -name '*.xml' \) -delete

case "$(uname -m)" in
    x86_64) cpu=x64 ;;
    aarch64) cpu=arm64 ;;
    arm*) cpu=arm ;;
    *) cpu="$(uname -m)" ;;
esac
system=linux
getconf GNU_LIBC_VERSION > /dev/null 2>&1 || system=linux-musl
for runtime in ./*/runtimes/*; do
    case "${runtime##*/}" in
        unix | linux | "$system" | "$system-$cpu") ;;
        *) rm -r "$runtime" ;;
    esac
done
find . -name runtimes -empty -delete

for copy in {AgentHost,Cli}/*.dll; do
    first="Silo/${copy##*/}"
    if ! [ "$first" -ef "$copy" ] && cmp -s "$first" "$copy"; then
        ln -f "$first" "$copy"
    fi
done

# NuGet makes assemblies executable. Tasks run the helpers as other users, whatever the builder's umask was.
find . -name '*.dll' -exec chmod 644 {} +
chmod -R a+rX,go-w .
