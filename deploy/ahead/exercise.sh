#!/usr/bin/env bash
# Runs a local cluster of the built programs with a few tasks, so that generics.sh can record what they compile.
set -euo pipefail

cli="$(dirname "${BASH_SOURCE[0]}")/../../artifacts/bin/Cli/release/MesosOrleans.Cli.dll"
scratch="$(mktemp -d "${TMPDIR:-/tmp}/mesos-exercise.XXXXXX")"
cluster=""
end() {
    [ -z "$cluster" ] || kill -TERM "$cluster" 2> /dev/null || true
    wait || true
    rm -rf "$scratch"
}
trap end EXIT

# The cluster also ends if this script is killed, because its standard input then closes.
mkfifo "$scratch/alive"
MESOS_EXIT_WITH_STDIN=1 dotnet "$cli" local --agents=1 --port=0 --work_dir="$scratch/cluster" \
    < "$scratch/alive" > "$scratch/out" 2> "$scratch/err" &
cluster=$!
exec 8> "$scratch/alive"
until grep -q '^ready: ' "$scratch/out"; do
    if ! kill -0 "$cluster" 2> /dev/null || [ "$SECONDS" -ge 120 ]; then
        echo "the cluster did not start: $(tail -1 "$scratch/err")" >&2
        exit 1
    fi
    sleep 0.05
done

master="$(sed -n 's|^ready: http://||p' "$scratch/out")"
mesos() { timeout 120 dotnet "$cli" "$1" --master="$master" "${@:2}" 8>&- > /dev/null; }
mesos agents
mesos execute --name=recorded --command='echo recorded' 2> "$scratch/execute" || { cat "$scratch/execute" >&2; exit 1; }
printf 'true\n%.0s' {1..20} > "$scratch/tasks"
mesos batch --out="$scratch/results" "$scratch/tasks"
