#!/usr/bin/env bash
# walls.sh MESOS [COUNT]: times a member's tasks against an operator's, as arrays and in turns. MESOS is a release's bin/mesos.
# It needs root, runc and busybox-static, and prints the milliseconds of one task in each of three turns.
set -euo pipefail

mesos="$(realpath "$1")" count="${2:-500}"
folder="$(mktemp -d)"
programs=()

end() {
    local pid
    for pid in "${programs[@]}"; do
        kill "$pid" 2> /dev/null || true
        wait "$pid" || true
    done
    rm -rf "$folder"
}
trap end EXIT

as() { XDG_CONFIG_HOME="$folder/$1" "$mesos" "${@:2}"; }

# start KIND FLAG...: the agent is listed first, so that it ends while its silo still answers.
start() {
    "$mesos" "$@" > "$1.log" 2>&1 &
    programs=("$!" "${programs[@]}")
    until grep -q "^$1 ready" "$1.log"; do
        kill -0 "$!" || { cat "$1.log" >&2; exit 1; }
        sleep 0.1
    done
}

# time_tasks USER COUNT FLAG...
time_tasks() {
    local begin="$EPOCHREALTIME"
    as "$1" job run --name="of-$1" --array="1-$2" --cpus=0.05 --mem=32 --command=true "${@:3}" > /dev/null 2>&1
    awk -v begin="$begin" -v end="$EPOCHREALTIME" -v count="$2" 'BEGIN { printf "%.2f", (end - begin) * 1000 / count }'
}

# compare NAME COUNT FLAG...: the first turn warms up.
compare() {
    local turn operator member
    for turn in 0 1 2 3; do
        operator="$(time_tasks admin "${@:2}")"
        member="$(time_tasks ada "${@:2}")"
        [ "$turn" = 0 ] || echo "$1: operator $operator ms, member $member ms"
    done
}

chmod 755 "$folder"
cd "$folder"
mkdir -p images/busybox/{bin,proc,sys,dev}
cp "$(command -v busybox)" images/busybox/bin/sh

token="$(as admin init --ip=127.0.0.1 --port=17950 --silo_port=17951 --gateway_port=17952 --work_dir=silo 2> /dev/null | tail -1)"
start silo --work_dir=silo
CONTAINERIZER_IMAGES="$folder/images" start agent --join="${token##*=}" --work_dir=agent --ip=127.0.0.1 --port=17953 \
    --image_providers=docker --kill_tasks_on_exit
as admin team add shop > /dev/null 2>&1
as admin user add ada --team=shop 2> /dev/null | as ada login > /dev/null

compare command "$count"
compare container $((count / 5)) --docker_image=busybox
