# Sourced by test: installs what the tests need and is not there, as root on Debian; else says what to install.

# mesos_need COMMAND WHY PACKAGE...: COMMAND succeeds when it is there already.
mesos_need() {
    local present="$1" why="$2"
    shift 2
    if eval "$present" > /dev/null 2>&1; then
        return
    fi

    if [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null; then
        echo "test: installing $*, $why…"
        # An installation that hangs is no reason to wait for ever.
        timeout 300 apt-get update -q < /dev/null > /dev/null 2>&1 || true
        DEBIAN_FRONTEND=noninteractive timeout 600 apt-get install -q -y --no-install-recommends "$@" < /dev/null > /dev/null 2>&1 \
            || echo "test: $* could not be installed; the tests that need it will fail" >&2
    else
        echo "test: install $*, $why; without it these tests fail" >&2
    fi
}

mesos_need_for_lint() { mesos_need "command -v shellcheck" "which checks the shell scripts" shellcheck; }

# mesos_need_python_linters FOLDER: puts ruff and mypy on the PATH. Debian 12 has no ruff, so both come from conda-forge.
mesos_need_python_linters() {
    local ruff=0.16 mypy=2.3
    local folder="$1/ruff-$ruff-mypy-$mypy"
    if [ ! -x "$folder/bin/mypy" ] && command -v micromamba > /dev/null; then
        timeout 600 micromamba create -y -q -p "$folder" -c conda-forge "ruff=$ruff" "mypy=$mypy" < /dev/null > /dev/null
    fi
    PATH="$folder/bin:$PATH"
    hash ruff mypy 2> /dev/null || { echo "lint: install ruff $ruff and mypy $mypy, or micromamba, which fetches them" >&2; return 1; }
}

# mesos_need_javascript_linter FOLDER: puts oxlint on the PATH.
mesos_need_javascript_linter() {
    PATH="$1/oxlint/node_modules/.bin:$PATH"
    mesos_need_node && mesos_need_npm_packages "$1/oxlint" oxlint@1.101.0
}

mesos_need_for_tests() {
    mesos_need "command -v cc || command -v clang" "which links the native launcher" gcc libc6-dev zlib1g-dev
    mesos_need "ls -d /usr/lib/postgresql/*/bin/initdb /usr/pgsql*/bin/initdb || command -v initdb" \
        "which runs the tests' databases" postgresql
    mesos_need "test -x /usr/sbin/pgbouncer || command -v pgbouncer" "which the tests put in front of PostgreSQL" pgbouncer
    mesos_need "test -e /usr/share/java/zookeeper.jar" "in which silos announce themselves" zookeeper
    mesos_need "command -v ip" "which makes the network namespaces of the tests" iproute2
    mesos_need "test -x /usr/lib/cni/bridge && command -v iptables" "which give containers networks" containernetworking-plugins iptables
    mesos_need "test -x /lib/systemd/systemd" "which boots the machines of the installed cluster" systemd
    mesos_need "command -v pgrep && command -v curl && command -v sudo && test -x /usr/bin/python3" "which those machines use" \
        procps curl sudo python3
    mesos_need "command -v python3" "which runs the Python test executor" python3
    mesos_need_node_for_tests "$MESOS_ROOT/artifacts"
    mesos_need "command -v dockerd && command -v runc" "which run the containers of the tests" docker.io runc
    mesos_need "command -v skopeo && command -v docker-registry" "which pull and serve images" skopeo docker-registry
    [ "$(uname -m)" != x86_64 ] || mesos_need "command -v linux.uml && test -x /sbin/modprobe" "which run a kernel with cgroups v2" \
        user-mode-linux kmod
    mesos_need "command -v crun" "which is the second OCI runtime under test" crun
    mesos_need "command -v prometheus && command -v promtool" "which answers the queries of the dashboards" prometheus
    mesos_need "command -v zsh && command -v fish" "whose completion is tested" zsh fish
    mesos_need "command -v docker-compose" "which reads docker-compose.yml" docker-compose
    mesos_need_compose_2 "$MESOS_ROOT/artifacts/compose-2"
    mesos_need "test -x /usr/bin/chromium" "which tests the web UI" chromium
    mesos_need "ls /usr/lib/*/faketime/libfaketimeMT.so.1" "which slows a silo's clock" libfaketime
    mesos_need "command -v zip && command -v unzip && command -v bzip2 && command -v xz && command -v zstd" \
        "with which the fetcher is compared" zip unzip bzip2 xz-utils zstd
    mesos_need "command -v dig" "which asks the router's DNS server" bind9-dnsutils
    mesos_need "test -x /usr/sbin/nginx && command -v uwsgi_python3 && /usr/bin/python3 -c 'import grpc'" \
        "which run behind the router" nginx-light uwsgi-core uwsgi-plugin-python3 python3-grpcio
    mesos_need "command -v redis-check-rdb" "which is the Redis of a Compose file" redis-tools
    mesos_need "command -v pebble" "which issues certificates by ACME" pebble
    mesos_need "command -v strace" "which kills an agent at a chosen system call" strace
    mesos_need "command -v restic && command -v rsync" "which back up and move volumes" restic rsync
    mesos_need_from_conda "$MESOS_ROOT/artifacts/restic" restic 'restic=0.18.*' "whose latest release is tested beside Debian's"
    mesos_need_from_conda "$MESOS_ROOT/artifacts/minio" minio minio-server "which is the S3 server of backups"
    mesos_need "command -v busybox" "of which the tests make images" busybox-static
    mesos_need "test -x /sbin/mkfs.ext4" "which makes a disk that a team fills" e2fsprogs
}

# mesos_need_compose_2 FOLDER: Debian 12 has Compose 1 alone, so the second is put into FOLDER and not installed.
mesos_need_compose_2() {
    local folder="$1"
    if [ -x "$folder/bin/docker-compose" ] || compgen -G "/usr/lib*/docker/cli-plugins/docker-compose" > /dev/null; then
        return
    fi

    if command -v micromamba > /dev/null; then
        echo "test: fetching Compose 2, which reads docker-compose.yml too…"
        timeout 300 micromamba create -y -q -p "$folder" -c conda-forge 'docker-compose=2.*' < /dev/null > /dev/null 2>&1 \
            || echo "test: Compose 2 could not be fetched; its tests are skipped" >&2
    else
        echo "test: install docker-compose-plugin of Docker's own packages (Compose 2), or micromamba, which fetches it; without it its tests are skipped" >&2
    fi
}

# mesos_need_node: Debian's Node.js is too old, so nothing is installed here.
mesos_need_node() {
    node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2> /dev/null \
        || { echo "test: install Node.js 26 with npm; the JavaScript linter and several tests need it" >&2; return 1; }
}

# mesos_need_npm_packages FOLDER NAME@VERSION...: installs them into FOLDER, unless these very versions are there.
mesos_need_npm_packages() {
    local folder="$1"
    shift
    ! grep -qsxF "$*" "$folder/installed" || return 0
    timeout 300 npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund "$@" < /dev/null > /dev/null \
        || { echo "test: npm could not install $*; what needs it will fail" >&2; return 1; }
    echo "$*" > "$folder/installed"
}

# mesos_need_node_for_tests FOLDER: a failure here fails only the tests that need the package.
mesos_need_node_for_tests() {
    mesos_need_node || return 0
    # Debian has no Grafana, so the tests check the dashboards against its TypeScript types.
    mesos_need_npm_packages "$1/grafana-schema" @grafana/schema@13.2.3 typescript@7.1.2 || true
    # Its clients need sticky sessions.
    mesos_need_npm_packages "$1/socket.io" socket.io@4.8.4 socket.io-client@4.8.4 || true
    mesos_need_npm_packages "$1/oidc-provider" oidc-provider@9.17.0 || true
}

# mesos_need_from_conda FOLDER PROGRAM PACKAGE WHY: installs the package into FOLDER, unless that has the program.
mesos_need_from_conda() {
    [ ! -x "$1/bin/$2" ] || return 0
    echo "fetching $3, $4…"
    timeout 600 micromamba create -y -q -p "$1" -c conda-forge "$3" < /dev/null > /dev/null \
        || echo "install micromamba, or put $3 at $1/bin/$2; what needs it will fail" >&2
}

mesos_need_nomad() { mesos_need_from_conda "$1" nomad 'nomad=1.11.*' "which mesos bench peers measures"; }

mesos_need_for_long_tests() {
    mesos_need "/usr/bin/python3 -c 'import marathon'" "which is a client of Marathon's API" python3-marathon
    mesos_need_traefik "$MESOS_ROOT/artifacts/traefik"
    mesos_need_nomad "$MESOS_ROOT/artifacts/nomad"
}

# mesos_need_proxies FOLDER: installs what `mesos bench router` needs, with traefik in FOLDER.
mesos_need_proxies() {
    mesos_need "command -v wrk && command -v h2load && test -x /usr/sbin/haproxy" "with which the router is measured" \
        wrk nghttp2-client haproxy
    mesos_need_traefik "$1"
}

# mesos_need_traefik FOLDER: version 2, because version 3 has no Marathon provider.
mesos_need_traefik() { mesos_need_from_conda "$1" traefik 'traefik=2.11.*' "which routes to a service"; }
