#!/bin/bash
# Stands in for 'dotnet' where a release is made of what was built already. Beside it lie 'built', which is artifacts/bin, and 'real', which is .NET's.
# dotnet publish PROJECT/PROJECT.csproj ... -o FOLDER: copies what was built.
here="$(dirname "$0")"
if [ "${1:-}" = build ]; then
    mkdir -p artifacts
    [ -e artifacts/bin ] || ln -s "$here/built" artifacts/bin
    exit 0
fi
if [ "${1:-}" = publish ]; then
    project="$(dirname "$2")"
    [[ "$*" == *IsNativeBuild* ]] && native=yes || native=no
    while [ "$1" != -o ]; do shift; done
    mkdir -p "$2"
    if [ "$native" = yes ]; then
        printf '#!/bin/sh\nexec dotnet "${0%%/*}/MesosOrleans.%s.dll" "$@"\n' "$project" > "$2/MesosOrleans.$project"
        chmod +x "$2/MesosOrleans.$project"
    else
        cp -rp "$here/built/$project/release/." "$2"
    fi
    # It names folders of the machine that built it, and a silo that finds it wants them. What is published has none.
    rm -f "$2"/*.staticwebassets.runtime.json
    exit 0
fi
exec "$here/real" "$@"
