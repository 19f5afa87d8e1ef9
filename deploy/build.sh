# Sourced by mesos, run and test: builds what is needed, only when it is needed.
# Sets nothing but MESOS_ROOT, and for the processes that follow the variables that keep the SDK quiet and alone.

MESOS_ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"

# No build server may outlive the build, and nobody is told that it happened.
export MSBUILDDISABLENODEREUSE=1
# What these scripts start lives for minutes on one machine: it starts a fifth sooner when code need not be mapped twice to be written.
export DOTNET_EnableWriteXorExecute="${DOTNET_EnableWriteXorExecute:-0}"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false

# mesos_prefer_start: for what follows, and lives for minutes: one heap does for all processors, and only what is called 8,192 times (.NET reads these numbers as
# hexadecimal) is worth optimizing. A bench does not call this: it measures what operators run.
mesos_prefer_start() { export DOTNET_gcServer=0 DOTNET_TC_CallCountThreshold=2000 DOTNET_TC_CallCountingDelayMs=10; }

mesos_say() { printf 'mesos: %s\n' "$*" >&2; }

mesos_need_dotnet() {
    if ! command -v dotnet > /dev/null; then
        mesos_say "the .NET 11 SDK is missing: install it from https://dotnet.microsoft.com/download/dotnet/11.0, and see that 'dotnet' is in PATH"
        exit 1
    fi
}

# mesos_is_current STAMP: nothing that goes into the product is newer than its last build. A directory is newer when a file in it came or went.
mesos_is_current() {
    [ -e "$1" ] || return 1
    [ -z "$(cd "$MESOS_ROOT" && find libraries native Router Rules Services Silo Grains Grains.Interfaces AgentHost \
        ExternalContainerizer Cli bench deploy examples tests/Scaffold tests/Support tests/Simulator \
        Directory.Build.props Directory.Packages.props global.json MesosOrleans.sln .editorconfig BannedSymbols.txt \
        \( -name obj -o -name bin -o -name secrets \) -prune -o -newer "$1" -print -quit)" ]
}

# mesos_compile WHAT...: dotnet build with one compiler for all projects, which ends with it. It is found by a word in its environment.
mesos_compile() {
    local code=0 compilers="COMPILER_OF=mesos-$BASHPID-$SECONDS" shared=false temporary
    # The SDK leaves empty folders there.
    temporary="$(mktemp -d)"
    [ ! -e /proc/self/environ ] || shared=true
    # The compiler lives for minutes, which is too short to gain from profile-guided optimization.
    env "$compilers" TMPDIR="$temporary" DOTNET_CLI_USE_MSBUILD_SERVER=0 UseRazorBuildServer=false DOTNET_TieredPGO=0 \
        dotnet build "$@" -c Release -nodeReuse:false -v minimal -nologo \
        -p:UseSharedCompilation="$shared" -p:SharedCompilationId="${compilers#*=}" < /dev/null || code=$?
    { grep -lzxs "$compilers" /proc/[0-9]*/environ || true; } | cut -d/ -f3 | xargs -r kill -KILL 2> /dev/null || true
    # And where the compiler listened, which is there whatever TMPDIR says.
    rm -rf "$temporary" "/tmp/${compilers#*=}"
    return "$code"
}

# mesos_clear_killed: .NET opens a door for debuggers in the folder for temporary files, named after its process, and leaves it there if it is killed.
mesos_clear_killed() {
    local door pid
    for door in "${TMPDIR:-/tmp}"/clr-debug-pipe-* "${TMPDIR:-/tmp}"/dotnet-diagnostic-*; do
        [ -O "$door" ] || continue
        pid="${door##*/}" pid="${pid#clr-debug-pipe-}" pid="${pid#dotnet-diagnostic-}" pid="${pid%%-*}"
        kill -0 "$pid" 2> /dev/null || rm -f "$door"
    done
}

# mesos_show_steps: reads the output of a build, and prints a line for each project that is done.
mesos_show_steps() {
    local line
    while read -r line; do
        case "$line" in
            "Determining projects to restore"*) mesos_say "  restoring packages" ;;
            *" -> "*) mesos_say "  built ${line%% -> *} ($SECONDS s)" ;;
        esac
    done
}

# mesos_mark_built STAMP LEVEL: gives LEVEL, and the levels that it includes, the time of STAMP.
mesos_mark_built() {
    local level
    for level in core product tools ahead; do
        touch -r "$1" "$MESOS_ROOT/artifacts/.built-$level"
        [ "$level" != "$2" ] || break
    done
    rm "$1"
}

# mesos_build LEVEL: builds it without analyzers, unless its stamp says that it is done. Each level includes the one before.
#   core     silo, agent and command line
#   product  the native programs for containers
#   tools    benchmarks, simulators and examples
#   ahead    compiled ahead of time, as in a release
mesos_build() {
    local level="$1" stamp="$MESOS_ROOT/artifacts/.built-$1" log="$MESOS_ROOT/artifacts/build-$1.log" quick=false
    [ "$level" != core ] || quick=true
    if mesos_is_current "$stamp"; then
        return
    fi

    mesos_need_dotnet
    mkdir -p "$MESOS_ROOT/artifacts"
    (
        # Two builds at once would write the same files. Where there is no flock, they are hoped not to come together.
        if command -v flock > /dev/null; then
            flock -n 9 || { mesos_say "waiting for another build to finish"; flock 9; }
        fi
        if mesos_is_current "$stamp"; then
            exit 0
        fi

        mesos_say "building (a few minutes the first time)…"
        # Files that change while it builds must be newer than the stamp.
        touch "$stamp.next"
        if ! mesos_compile "$MESOS_ROOT/deploy/${level/ahead/tools}.slnf" -p:RunAnalyzers=false -p:QuickBuild="$quick" 2>&1 \
            | tee "$log" | mesos_show_steps; then
            grep -E 'error|warning' "$log" | sort -u | head -30 >&2 || tail -30 "$log" >&2
            mesos_say "the build failed; the full output is in $log"
            exit 1
        fi
        if [ "$level" = ahead ] && ! mesos_compile_ahead >> "$log"; then
            mesos_say "compiling ahead of time failed, so a benchmark would not measure what a release ships; see $log"
            exit 1
        fi
        mesos_mark_built "$stamp.next" "$level"
        mesos_say "built in $SECONDS s"
    ) 9> "$MESOS_ROOT/artifacts/.lock"
}

# mesos_compile_ahead: does to artifacts/bin what release.sh does to a release. It keeps the lists of generic methods once they exist.
mesos_compile_ahead() {
    [ -d "$MESOS_ROOT/artifacts/ahead/lists" ] || "$MESOS_ROOT/deploy/ahead/generics.sh" || return
    mesos_say "  compiling ahead of time"
    "$MESOS_ROOT/deploy/ahead/compile.sh"
}

# mesos_cli ARGUMENTS...: the command line, already built. It replaces the shell, so call it in a subshell or in the background.
mesos_cli() { exec dotnet "$MESOS_ROOT/artifacts/bin/Cli/release/MesosOrleans.Cli.dll" "$@"; }
