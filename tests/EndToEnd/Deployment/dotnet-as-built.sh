#!/bin/bash
# Stands in for 'dotnet' where a release is made of what was built already. Beside it lie 'built', which is artifacts/bin, and 'real', which is .NET's.
# dotnet publish PROJECT/PROJECT.csproj ... -o FOLDER: copies what was built.
here="$(dirname "$0")"
[ "${1:-}" != build ] || exit 0
if [ "${1:-}" = publish ]; then
    project="$(dirname "$2")"
    [[ "$project $*" != "Cli "*IsNativeBuild* ]] || project=NativeCli
    while [ "$1" != -o ]; do shift; done
    mkdir -p "$2"
    case "$project" in
        NativeCli) printf '#!/bin/sh\nexec dotnet "${0%%/*}/MesosOrleans.Cli.dll" "$@"\n' > "$2/MesosOrleans.Cli" && chmod +x "$2"/* ;;
        *) cp -rp "$here/built/$project/release/." "$2" ;;
    esac
    # It names folders of the machine that built it, and a silo that finds it wants them. What is published has none.
    rm -f "$2"/*.staticwebassets.runtime.json
    exit 0
fi
exec "$here/real" "$@"
