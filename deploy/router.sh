#!/usr/bin/env bash
# deploy/router.sh FOLDER [OPTION...]: compiles the router to the native program FOLDER/mesos-router. The options are for dotnet publish.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
published=artifacts/publish/router
dotnet publish Router/Router.csproj -c Release -v quiet -nologo --disable-build-servers -p:IsNativeBuild=true -o "$published" "${@:2}"
install -D "$published/MesosOrleans.Router" "$1/mesos-router"
