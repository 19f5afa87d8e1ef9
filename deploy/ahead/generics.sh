#!/usr/bin/env bash
# deploy/ahead/generics.sh: makes the lists artifacts/ahead/lists/*.mibc anew, from the programs of deploy/tools.slnf, which must be built. It takes some minutes.
# Each is named after the assembly that is to hold its methods (Generics/MethodHome.cs). These are the generic methods that the programs compile while they run: those that are called through a delegate or an interface the compiler does not find by itself, and compile.sh gives it the lists.
# A list that is behind the code costs only time. deploy/release.sh runs this each time, and ./mesos bench if there are no lists.
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/../build.sh"
cd "$MESOS_ROOT"
tool="$MESOS_ROOT/artifacts/bin/Generics/release/MesosOrleans.Generics.dll"
scratch="$(mktemp -d "${TMPDIR:-/tmp}/mesos-generics.XXXXXX")"
lists=artifacts/ahead/lists
trap 'rm -rf "$scratch" "$lists"' EXIT

mesos_say "  recording the generic methods that the programs compile as they run"
# What is compiled ahead is not recorded, and an emptied list makes compile.sh compile its assembly again.
[ ! -d "$lists" ] || truncate --size=0 "$lists"/*.mibc
deploy/ahead/compile.sh

recorded() { MESOS_RECORD_GENERICS="$scratch" DOTNET_STARTUP_HOOKS="$tool" "$@" > /dev/null; }
bench() { recorded dotnet artifacts/bin/Bench/release/MesosOrleans.Bench.dll "$@"; }
recorded deploy/ahead/exercise.sh
bench tasks --kind=executor --agents=1 --checkpoint --count=2000 --warm-up=200
if compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || command -v initdb > /dev/null; then
    bench slaves --count=2000 --replicas=3
    # A busy build machine must not make the silos vote each other dead.
    MESOS_SILO_PROBE_TIMEOUT=5secs bench failover --rounds=3 --slaves=20 --tasks=100
else
    mesos_say "  PostgreSQL is not installed, so the lists leave out the methods of a failover"
    bench slaves --count=2000 --replicas=0
fi

dotnet "$tool" "$scratch" "$scratch/new"
for program in Silo AgentHost Cli Bench; do
    [ -s "$scratch/new/MesosOrleans.$program.mibc" ] || { mesos_say "nothing was recorded of $program"; exit 1; }
done
rm -rf "$lists"
mv "$scratch/new" "$lists"
trap 'rm -rf "$scratch"' EXIT
