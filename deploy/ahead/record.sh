#!/usr/bin/env bash
# deploy/ahead/record.sh SILO AGENT CLI [BENCH]: runs a cluster of the programs in these folders, with a few tasks, and puts what they loaded and compiled for it
# beside the silo and the agent, as start.profile and, for what a silo does once its registrar answers, serve.profile: with them they start sooner. They fit these very assemblies and the .NET that ran them.
# The bench gets a start.profile for its emulated agents, in a run of its own.
set -euo pipefail

silo="$1" agent="$2" cli="$3/MesosOrleans.Cli.dll" bench="${4:-}"
scratch="$(mktemp -d "${TMPDIR:-/tmp}/mesos-record.XXXXXX")"
cluster=""
end() {
    [ -z "$cluster" ] || kill -TERM "$cluster" 2> /dev/null || true
    wait || true
    cluster=""
}
trap 'end; rm -rf "$scratch"' EXIT

rm -f "$silo"/*.profile "$agent"/*.profile ${bench:+"$bench/start.profile"}
# All of it ends with this script even if that is killed: then nobody holds its standard input open any more.
mkfifo "$scratch/alive"
mkdir "$scratch/profiles"
MESOS_EXIT_WITH_STDIN=1 MESOS_RECORD_START="$scratch/profiles" \
    dotnet "$cli" local --agents=1 --port=0 --work_dir="$scratch/cluster" < "$scratch/alive" > "$scratch/out" 2> "$scratch/err" &
cluster=$!
exec 8> "$scratch/alive"
while ! grep -q '^ready: ' "$scratch/out"; do
    kill -0 "$cluster" 2> /dev/null && [ "$SECONDS" -lt 120 ] || { echo "the cluster did not start: $(tail -1 "$scratch/err")" >&2; exit 1; }
    sleep 0.05
done

master="$(sed -n 's|^ready: http://||p' "$scratch/out")"
timeout 120 dotnet "$cli" agents --master="$master" 8>&- > /dev/null
timeout 120 dotnet "$cli" execute --master="$master" --name=recorded --command='echo recorded' 8>&- > /dev/null 2> "$scratch/execute" \
    || { cat "$scratch/execute" >&2; exit 1; }
printf 'true\n%.0s' {1..20} > "$scratch/tasks"
timeout 120 dotnet "$cli" batch --master="$master" --out="$scratch/results" "$scratch/tasks" 8>&- > /dev/null
end
# With one processor there is nobody to compile ahead, and .NET records nothing.
if [ -n "$(find "$scratch/profiles" -type f)" ]; then
    mv "$scratch/profiles/MesosOrleans.Silo"/{start,serve}.profile "$silo"
    # A native agent compiles nothing at its start.
    [ -e "$agent/mesos-agent" ] || mv "$scratch/profiles/MesosOrleans.AgentHost/start.profile" "$agent"
    if [ -n "$bench" ]; then
        # The bench kills its silo, which then leaves files. If this script is killed, it ends by itself within seconds.
        TMPDIR="$scratch" MESOS_RECORD_START="$scratch/profiles" timeout 120 dotnet "$bench/MesosOrleans.Bench.dll" slaves --count=200 --replicas=0 8>&- > /dev/null &
        cluster=$!
        wait "$cluster"
        cluster=""
        mv "$scratch/profiles/MesosOrleans.Bench/start.profile" "$bench"
    fi
fi
