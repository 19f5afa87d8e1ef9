#!/usr/bin/env bash
# deploy/ahead/compile.sh [FOLDER...]: compiles what the programs in these folders start with ahead of time, in place: they start a fifth sooner,
# and a silo that takes over from a lost one is not slowed down by code that it has never run. Called for a release by deploy/release.sh, and without
# folders, which means artifacts/bin, by ./test and before the first ./mesos bench. A plain dotnet build puts the portable assemblies back there, which do the same.
# Assemblies are told apart by their time stamps, which copies keep: ahead/il/ has what was compiled, ahead/ what came out.
set -euo pipefail
shopt -s nullglob

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
bin=artifacts/bin ahead=artifacts/ahead
# Parts of .NET whose generic code is compiled for our types too, as long as .NET has the very same code when it runs. Without it that is done at each start.
generics=(System.{Private.CoreLib,Collections,Collections.Concurrent,Collections.Immutable,Linq,Text.Json,Threading.Channels})
programs=("$@") places=("$@" "$bin"/*/release)
[ "$#" -gt 0 ] || programs=("$bin"/{Silo,AgentHost,Cli,Bench}/release)

same() { [ -e "$2" ] && ! [ "$1" -nt "$2" ] && ! [ "$1" -ot "$2" ]; }

# property NAME: of what Ahead.proj said.
property() { sed -n "s/.*\"$1\": \"\(.*\)\".*/\1/p" <<< "$said"; }

assemblies=()
for program in "${programs[@]}"; do
    assemblies+=("$program"/{Cronos,DNS,NodaTime,YamlDotNet,Yarp}*.dll)
    assemblies+=("$program"/{MesosOrleans.,Orleans.,MudBlazor,Npgsql,Spectre.,OpenTelemetry,Polly,SQLitePCLRaw.,Microsoft.Data.,Microsoft.Extensions.,System.IO.}*.dll)
done

# is_behind NAME: it was compiled by another version of this script, or with a list (generics.sh) before that or the code of ours in it changed. .NET would do without what has changed.
is_behind() {
    local list="$ahead/lists/${1%.dll}.mibc" sources=(deploy/ahead/compile.sh) source
    [ ! -e "$list" ] || sources+=("$list" "$ahead"/il/MesosOrleans.{Grains*,Shared,Rules,Services*,ReplicatedLog,Hosting*}.dll)
    for source in "${sources[@]}"; do
        ! [ "$source" -nt "$ahead/$1" ] || return 0
    done
    return 1
}

for assembly in "${assemblies[@]}"; do
    name="${assembly##*/}"
    if ! same "$assembly" "$ahead/$name" && ! same "$assembly" "$ahead/il/$name"; then
        mkdir -p "$ahead/il"
        rm -f "$ahead/$name"
        cp -p "$assembly" "$ahead/il/$name"
    fi
done

fresh=() failed=false
for name in "${assemblies[@]##*/}"; do
    if [ -e "$ahead/$name" ] && is_behind "$name"; then
        # A copy that stayed would be taken for a new portable assembly.
        for directory in "${places[@]}"; do
            ! same "$ahead/$name" "$directory/$name" || cp -p --remove-destination "$ahead/il/$name" "$directory"
        done
        rm "$ahead/$name"
    fi
    [ -e "$ahead/$name" ] || fresh+=("$name")
done

if [ "${#fresh[@]}" -gt 0 ]; then
    said="$(dotnet msbuild deploy/ahead/Ahead.proj -restore -nologo -t:SayWhere -getProperty:AheadCompiler -getProperty:AheadFrameworks)" \
        || { echo "the compiler for code ahead of time could not be fetched: $said"; exit 1; }
    compiler="$(property AheadCompiler)"
    # Its package does not make it executable for all.
    [ -x "$compiler" ] || chmod u+x "$compiler"
    references=()
    for directory in $(property AheadFrameworks) "${programs[@]}"; do
        references+=(-r "$directory/*.dll")
    done
    options=(-O "--non-local-generics-module:*" "${generics[@]/#/--opt-cross-module:}")
    # Where there is AVX2, .NET refuses each method that would have used it and was compiled without, such as all that write a number for Orleans. Where there is none, it refuses these assemblies, and compiles as it runs.
    ! grep -qsw avx2 /proc/cpuinfo || options+=(--instruction-set x86-64-v3)
    # What is interrupted or fails leaves nothing that looks whole: that assembly stays as it is.
    mkdir -p "$ahead/next"
    printf '%s\n' "${fresh[@]}" | sort -u | xargs -P "$(nproc)" -I '{}' sh -c '
        compiler="$1" ahead="$2" name="{}"; shift 2
        # It also gets the generic code on its list, whoever defines that.
        [ ! -s "$ahead/lists/${name%.dll}.mibc" ] || set -- "$@" "--opt-cross-module:*" --mibc "$ahead/lists/${name%.dll}.mibc"
        "$compiler" "$ahead/il/{}" -o "$ahead/next/{}" "$@" && mv "$ahead/next/{}" "$ahead/{}"' \
        compile "$compiler" "$ahead" "${options[@]}" "${references[@]}" || failed=true
fi

for directory in "${places[@]}"; do
    ready=()
    for assembly in "$directory"/*.dll; do
        name="${assembly##*/}"
        if same "$assembly" "$ahead/il/$name" && [ -e "$ahead/$name" ]; then
            ready+=("$ahead/$name")
        fi
    done
    # Unlinked first: a program that runs keeps what it has mapped.
    [ "${#ready[@]}" -eq 0 ] || cp -p --remove-destination "${ready[@]}" "$directory"
done

if $failed; then
    echo "not all assemblies could be compiled"
    exit 1
fi
