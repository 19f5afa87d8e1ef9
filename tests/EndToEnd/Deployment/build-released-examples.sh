#!/usr/bin/env bash
# usage: build-released-examples.sh COMMIT FOLDER
# Packs the SDK as it is built in this checkout, compares it with COMMIT's by ApiCompat, and builds COMMIT's examples twice:
#   FOLDER/recompiled   compiled against the package
#   FOLDER/binaries     compiled against COMMIT's SDK, with the package's assemblies in its place
set -euo pipefail
commit="$1" folder="$2"
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source deploy/build.sh

if ! git cat-file -e "$commit^{commit}"; then
    echo "this clone lacks commit $commit: run 'git fetch --unshallow'" >&2
    exit 1
fi

unpack() {
    mkdir "$1"
    git archive "$commit" | tar -C "$1" -xf -
    (cd "$1" && echo "<Solution>$(printf '<Project Path="%s" />' examples/*/*.csproj)</Solution>" > examples.slnx)
}
build() { mesos_compile "$@" -p:RunAnalyzers=false -p:ShouldUnsetParentConfigurationAndPlatform=false; }
pack() { dotnet pack "$@" -c Release --no-build --disable-build-servers -v quiet -nologo; }

unpack "$folder/old"
build "$folder/old/examples.slnx"
pack "$folder/old/Grains.Interfaces" -o "$folder/baseline"

pack libraries/Hosting -o "$folder/feed"
pack libraries/ZooKeeper -o "$folder/feed"
baseline=("$folder"/baseline/*.nupkg)
pack Grains.Interfaces -o "$folder/feed" -p:EnablePackageValidation=true "-p:PackageValidationBaselinePath=${baseline[0]}" \
    "-p:CompatibilitySuppressionFilePath=$PWD/tests/EndToEnd/Deployment/generated-codecs.xml" \
    -p:ApiCompatPermitUnnecessarySuppressions=true

unpack "$folder/new"
rm -r "$folder/new/Grains.Interfaces"
version="$(dotnet msbuild Grains.Interfaces -getProperty:Version)"
cat > "$folder/new/Directory.Build.targets" << END
<Project>
  <ItemGroup>
    <ProjectReference Remove="../../Grains.Interfaces/Grains.Interfaces.csproj" />
    <PackageReference Include="MesosOrleans.Grains.Interfaces" VersionOverride="$version" />
  </ItemGroup>
</Project>
END
# A private package folder keeps this build of the SDK out of the user's cache, and an earlier one out of the test.
build "$folder/new/examples.slnx" "-p:RestorePackagesPath=$folder/packages" "-p:RestoreAdditionalProjectSources=$folder/feed" \
    -p:CentralPackageTransitivePinningEnabled=false
mv "$folder/new/artifacts/bin" "$folder/recompiled"

# .NET loads only the assemblies that deps.json lists, and the released one lacks MesosOrleans.Hosting.
mv "$folder/old/artifacts/bin" "$folder/binaries"
for program in "$folder"/recompiled/*; do
    cp "$folder"/packages/mesosorleans.*/*/lib/*/*.dll "$program"/release/*.deps.json "$folder/binaries/${program##*/}/release"
done
