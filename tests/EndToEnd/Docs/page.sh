#!/usr/bin/env bash
# page.sh FOLDER COMMANDS: runs the commands of a page of the docs as somebody would who types them, in FOLDER, which looks like a checkout that
# was built. DocsTests calls it in namespaces of its own: what it starts ends with it.
set -meuo pipefail

# What the commands write on the machine is forgotten with its memory, and their cgroups are those of no agent that may run here.
layers="$1/layers"
mkdir "$layers"
mount -t tmpfs layers "$layers"
checkout="$(realpath "$(dirname "$0")/../../..")"
exec 3< "$checkout"
for place in /etc /opt /usr/local /var/lib /tmp; do
    mkdir -p "$layers$place/new" "$layers$place/work"
    mount -t overlay layers -o "lowerdir=$place,upperdir=$layers$place/new,workdir=$layers$place/work" "$place"
done
# A layer hides the mounts below its place, and the checkout may lie in one.
[ -e "$checkout/MesosOrleans.sln" ] || { mkdir -p "$checkout"; mount --no-canonicalize --bind /proc/self/fd/3 "$checkout"; }
exec 3<&-
# A layer cannot be laid upon these, which containers want to do.
mkdir "$1/tmp"
mount -t tmpfs tmp "$1/tmp"
MESOS_CGROUPS_ROOT="$(basename "$1")"
export MESOS_CGROUPS_ROOT
# An installed release.
ln -s "$1/opt" /opt/mesos-orleans
export PATH="$1/bin:$PATH" TMPDIR="$1/tmp"
# The reader has a home of its own, for saved logins.
export HOME="$1/tmp"
unset XDG_CONFIG_HOME
# Nobody is waited for who is not there.
export MESOS_REGISTRATION_BACKOFF_FACTOR=50ms MESOS_ALLOCATION_INTERVAL=200ms

# begin COMMAND...: COMMAND &, for somebody who types on when it has said that it is up.
begun=0
begin() {
    local - output="$TMPDIR/begun-$((begun += 1)).out"
    set +x
    "$@" > "$output" 2>&1 &
    # Not in a line of the log: W1223 ... Running on thread 18.
    until grep -Eqsi '^([^IWEF].*|[IWEF][^0-9].*)?(ready:|running|subscribed)' "$output"; do
        kill -0 $! 2> /dev/null || { cat "$output"; wait $!; return; }
        sleep 0.05
    done
}

cd "$1"
set -x
source "$2"
