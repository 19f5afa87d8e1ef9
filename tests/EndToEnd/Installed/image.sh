#!/usr/bin/env bash
# image.sh NAME: pushes an image with this machine's PostgreSQL, Python, Redis, nginx and users, for tests that cannot pull one.
set -euo pipefail
umask 022

root="$(mktemp -d)"
trap 'rm -rf "$root" "$root.tar.gz"' EXIT
chmod 755 "$root"
mkdir -p "$root"/{usr/{bin,lib,lib64},etc,dev,proc,sys,data}
mkdir -m 1777 "$root/tmp"
ln -s usr/bin usr/lib usr/lib64 "$root"

# add FILE...: the files and the libraries that they load, at their own paths.
add() {
    { printf '%s\n' "$@"; ldd "$@" 2> /dev/null | grep -oP '\s\K/\S+' || true; } | sed 's,^/lib,/usr/lib,' | sort -u \
        | xargs cp -L --parents -t "$root"
}

postgres="$(printf '%s\n' /usr/lib/postgresql/* | sort -V | tail -1)"
python="$(basename "$(readlink -f /usr/bin/python3)")"
add /usr/bin/{busybox,python3,redis-check-rdb,redis-cli,printenv,setpriv} /usr/sbin/nginx /etc/{passwd,group}
add "$postgres"/bin/{postgres,initdb,psql} "$postgres"/lib/{plpgsql,dict_snowball}.so "/usr/lib/$python"/lib-dynload/*.so
tar -C / --exclude='config-3*' --exclude=test --exclude=lib-dynload --exclude=man -cf - \
    "usr/lib/$python" "usr/share/postgresql/${postgres##*/}" usr/share/zoneinfo usr/lib/locale/C.utf8 | tar -C "$root" -xf -
ln -s "$postgres/bin/psql" "$root/usr/bin/psql"
ln -s redis-check-rdb "$root/usr/bin/redis-server"
for applet in $(busybox --list); do
    [ -e "$root/usr/bin/$applet" ] || ln -s busybox "$root/usr/bin/$applet"
done
echo installed-test-image > "$root/etc/image"

tar -C "$root" -cf - . | gzip -1 > "$root.tar.gz"
skopeo copy --quiet "tarball:$root.tar.gz" "docker://$1"
