#!/usr/bin/env bash
# Lays the built agent out as a release has it, in artifacts/bin/AgentHost/native: the native program beside the managed one.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

folder=artifacts/bin/AgentHost/native
TMPDIR="$(mktemp -d)"
export TMPDIR
trap 'rm -rf "$TMPDIR"' EXIT

rm -rf "$folder"
cp -rL artifacts/bin/AgentHost/release "$folder"
deploy/native.sh AgentHost "$folder/mesos-agent" -p:BuildProjectReferences=false -p:RunAnalyzers=false
