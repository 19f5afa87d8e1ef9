#!/usr/bin/env bash
# deploy/native.sh PROJECT FILE [OPTION...]: compiles AgentHost, Cli or Router to the native program FILE. The options are for dotnet publish.
set -euo pipefail

[ "$#" -ge 2 ] || { echo "usage: native.sh AgentHost|Cli|Router FILE [OPTION...]" >&2; exit 2; }
project="$1" file="$(realpath -m "$2")"
cd "$(dirname "${BASH_SOURCE[0]}")/.."
published="$(mktemp -d)"
trap 'rm -rf "$published"' EXIT
dotnet publish "$project/$project.csproj" -c Release -v quiet -nologo --disable-build-servers -p:IsNativeBuild=true -o "$published" "${@:3}"
install -D "$published/MesosOrleans.$project" "$file"
