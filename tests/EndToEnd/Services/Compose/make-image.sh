#!/bin/sh
# Adds this machine's PostgreSQL, Redis and nginx to the root filesystem in the working directory.
set -eu
umask 022
postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
version=$(basename "$(dirname "$postgres")")
programs="$postgres/postgres $postgres/initdb $postgres/psql $postgres/pg_isready"
programs="$programs /usr/bin/redis-check-rdb /usr/bin/redis-cli /usr/sbin/nginx"
modules="$postgres/../lib/plpgsql.so $postgres/../lib/dict_snowball.so"

# shellcheck disable=SC2046,SC2086 # These are lists of paths without spaces.
cp -L --parents $programs $(realpath $modules) $(ldd $programs | grep -o '[[:space:]]/[^ ]*' | sort -u) .
cp -r --parents "/usr/share/postgresql/$version" /usr/share/zoneinfo/UTC /usr/share/zoneinfo/Etc .
for program in $programs; do
    ln -s "$program" bin/
done

# Redis decides by its name what to be.
ln -s /usr/bin/redis-check-rdb bin/redis-server
printf '%s\n' daemon:x:1:1::/tmp:/bin/sh nobody:x:65534:65534::/:/bin/sh >> etc/passwd
printf '%s\n' daemon:x:1: nogroup:x:65534: >> etc/group
mkdir -p static var/lib/postgresql var/log/nginx
echo 'from the image' > static/logo

cat > start-db << 'END'
#!/bin/sh -e
# Like the official image, this starts as root and then changes its user.
if [ "$(id -u)" = 0 ]; then
    busybox chown daemon /var/lib/postgresql
    exec busybox su daemon -c 'exec /start-db'
fi
data=/var/lib/postgresql/data
if [ ! -d $data ]; then
    initdb $data --username=store --pwfile=/run/secrets/password --auth=scram-sha-256 --no-locale --no-sync
    echo 'host all all all scram-sha-256' >> $data/pg_hba.conf
fi
exec postgres -D $data -h '*' -k /tmp
END
chmod 755 start-db
chmod -R a+rX .
chmod 1777 tmp
