#!/usr/bin/env bash
# release.sh FOLDER AGENT: lays the programs that were built with the tests out as deploy/release.sh does, without compiling anything.
# AGENT is the folder of the agent's build, native or managed.
set -euo pipefail
umask 022
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

release="$1"
mkdir -p "$release"/{bin,examples,libexec}
cp -rL artifacts/bin/Silo/release "$release/Silo"
cp -rL artifacts/bin/Cli/release "$release/Cli"
cp -rL "$2" "$release/AgentHost"
cp artifacts/bin/ExternalContainerizer/release/native/mesos-external-containerizer "$release/libexec"
cp deploy/bin/mesos "$release/bin"
cp -r deploy/systemd deploy/install.sh LICENSE "$release"
cp -r examples/shop "$release/examples"
printf 'mesos-orleans %s\ncommit unknown\n' "$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)" > "$release/VERSION"
deploy/packages/trim.sh "$release"
