#!/usr/bin/env bash
# deploy/release.sh [FOLDER]: puts what an installation needs into FOLDER: the programs Silo/, AgentHost/ with its native helpers, Cli/,
# libexec/mesos-external-containerizer, bin/mesos, the docs, units for systemd and install.sh. Without FOLDER it makes the archive
# artifacts/release/mesos-orleans-VERSION-SYSTEM.tar.gz, and beside it a .deb and NuGet packages of the tool, the templates and the SDK.
# Needs the SDK and a C linker.
# Version and commit stand in every assembly and in the file VERSION; MESOS_COMMIT names the commit where there is no repository, MESOS_BRANCH and MESOS_TAG the others.
# SKIP_GENERICS=1 saves the minutes of deploy/ahead/generics.sh; the programs then start more slowly.
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/build.sh"
cd "$MESOS_ROOT"
target="${1:-}"
commit="${MESOS_COMMIT:-$(git rev-parse HEAD 2> /dev/null || echo unknown)}"
version="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)"
name="mesos-orleans-$version-$(uname -s | tr '[:upper:]' '[:lower:]')-$(uname -m)"
folder="${target:-artifacts/release/$name}"
# The analyzers change nothing in the output, and CI runs them.
properties=(-p:RunAnalyzers=false "-p:SourceRevisionId=$commit")
with=(-c Release -v quiet -nologo --disable-build-servers "${properties[@]}")

# Everything is compiled here, once. The later steps only copy it, or turn it into native code.
level=tools
[ -z "${SKIP_GENERICS:-}" ] || level=product
mesos_compile "deploy/$level.slnf" "${properties[@]}"

rm -rf "${folder:?}"
mkdir -p "$folder"/{bin,examples,libexec}
for project in Silo AgentHost Cli; do
    dotnet publish "$project/$project.csproj" "${with[@]}" --no-build -p:UseAppHost=false -o "$folder/$project"
done
if [ -z "$target" ]; then
    for project in libraries/Hosting libraries/Linux libraries/ZooKeeper Grains.Interfaces; do
        dotnet pack "$project" "${with[@]}" --no-build -o artifacts/release
    done
fi

cp artifacts/bin/ExternalContainerizer/release/native/mesos-external-containerizer "$folder/libexec"
# The program also runs inside images, which may have no C library. Without a static one the build falls back to dynamic linking.
if ldd "$folder/libexec/mesos-external-containerizer" > /dev/null 2>&1; then
    echo "release: the containerizer is linked dynamically; install the static C library (libc6-dev or glibc-static)" >&2
    exit 1
fi
native=("${properties[@]}" -p:BuildProjectReferences=false)
deploy/native.sh Cli "$folder/Cli/mesos" "${native[@]}"
deploy/native.sh Router "$folder/AgentHost/mesos-router" "${native[@]}"
deploy/native.sh AgentHost "$folder/AgentHost/mesos-agent" "${native[@]}"

# These steps replace assemblies in artifacts/bin, so they come after all that reads them.
[ -n "${SKIP_GENERICS:-}" ] || deploy/ahead/generics.sh
deploy/ahead/compile.sh "$folder"/{Silo,AgentHost,Cli}

cp deploy/bin/mesos "$folder/bin/mesos"
cp -r deploy/systemd deploy/install.sh deploy/certificates.sh docs LICENSE README.md CONTRIBUTING.md SECURITY.md CHANGELOG.md "$folder"
cp -r examples/shop examples/teams "$folder/examples"
printf 'mesos-orleans %s\ncommit %s\n' "$version" "$commit" > "$folder/VERSION"
deploy/packages/trim.sh "$folder"

if [ -z "$target" ]; then
    deploy/packages/nuget.sh "$folder" artifacts/release
    if command -v dpkg-deb > /dev/null; then
        deploy/packages/deb.sh "$folder" artifacts/release
    else
        echo "release: no .deb was made, because dpkg-deb is missing" >&2
    fi
    tar -C artifacts/release --owner=0 --group=0 --sort=name -czf "artifacts/release/$name.tar.gz" "$name"
    rm -rf "${folder:?}"
    (cd artifacts/release && sha256sum ./*"${version%%-*}"* | tee SHA256SUMS)
fi
