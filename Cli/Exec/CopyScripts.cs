namespace MesosOrleans.Cli.Exec;

/// <summary>The task's side of <c>mesos cp</c>, for any POSIX shell. Paths come as arguments, and never become part of a script.</summary>
internal static class CopyScripts
{
    public const string Directory = "tree";

    /// <summary>Prints four characters, <see cref="Directory"/> or a file's octal mode, and then the content of $1.</summary>
    public const string Read = """
        if [ -d "$1" ]; then cd "$1" && printf tree && exec tar -cf - .
        elif [ -f "$1" ]; then printf %04d "$(stat -Lc %a "$1" 2> /dev/null || echo 600)" && exec cat "$1"
        else echo "there is no file or directory $1" >&2; exit 1
        fi
        """;

    /// <summary>Takes the target, the name within a directory, the size and the mode. The target changes only when all has come.</summary>
    public const string WriteFile = """
        target=$1
        if [ -d "$1" ]; then target=$1/$2; fi
        case $target in */) echo "there is no directory $1" >&2; exit 1;; esac
        if [ -d "$target" ]; then echo "$target is a directory" >&2; exit 1; fi
        part=$target.part-$$
        trap 'rm -f "$part"' EXIT
        (umask 077 && cat > "$part") || exit
        if [ "$(wc -c < "$part")" -ne "$3" ]; then echo "only a part of the file has arrived" >&2; exit 1; fi
        if [ -e "$target" ] || [ -h "$target" ]; then cat "$part" > "$target"; else chmod "$4" "$part" && mv "$part" "$target"; fi
        """;

    /// <summary>Takes the target, the name within it if it exists, and "filled" unless the archive is empty, which tar refuses.</summary>
    public const string WriteDirectory = """
        target=$1
        if [ -d "$1" ]; then target=$1/$2; fi
        if [ ! -d "$target" ]; then mkdir "$target" || exit; fi
        cd "$target" && if [ "$3" = filled ]; then exec tar -xof -; fi
        """;
}
