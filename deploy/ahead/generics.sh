#!/usr/bin/env bash
# deploy/ahead/generics.sh: makes the lists *.mibc beside it anew, which are committed. Five to ten minutes; needs PostgreSQL, as the benches do.
# Each is named after the assembly that is to hold its methods (Generics/MethodHome.cs). These are the generic methods that the programs compile while they run: those that are called through a delegate or an interface the compiler does not find by itself, and compile.sh gives it the lists.
# A list that is behind the code costs only time, so run this before a release, and after a change of .NET or Orleans.
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/../build.sh"
cd "$MESOS_ROOT"
tool="$MESOS_ROOT/artifacts/bin/Generics/release/MesosOrleans.Generics.dll"
scratch="$(mktemp -d "${TMPDIR:-/tmp}/mesos-generics.XXXXXX")"
lists="$scratch/former"
mkdir "$lists"
cp deploy/ahead/*.mibc "$lists"
# The new lists, or the former ones.
trap 'rm -f deploy/ahead/*.mibc; cp "$lists"/*.mibc deploy/ahead; rm -rf "$scratch"' EXIT

# What is compiled ahead is not recorded.
truncate --size=0 deploy/ahead/*.mibc
mesos_build_product
# A build goes on without it; then everything would be recorded.
deploy/ahead/compile.sh
mesos_compile deploy/ahead/Generics

recorded() { MESOS_RECORD_GENERICS="$scratch" DOTNET_STARTUP_HOOKS="$tool" "$@" > /dev/null; }
bench() { recorded dotnet artifacts/bin/Bench/release/MesosOrleans.Bench.dll "$@"; }
recorded deploy/ahead/record.sh "$MESOS_ROOT"/artifacts/bin/{Silo,AgentHost,Cli}/release
bench tasks --kind=executor --agents=1 --checkpoint --count=2000 --warm-up=200
bench slaves --count=2000 --replicas=3
bench failover --rounds=3 --slaves=20 --tasks=100

dotnet "$tool" "$scratch" "$scratch/new"
for program in Silo AgentHost Cli Bench; do
    [ -s "$scratch/new/MesosOrleans.$program.mibc" ] || { mesos_say "nothing was recorded of $program; the former lists stay"; exit 1; }
done
lists="$scratch/new"
