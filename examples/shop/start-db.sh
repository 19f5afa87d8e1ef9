#!/bin/sh
# Creates the database on its volume if there is none, and starts PostgreSQL.
set -e
PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1):$PATH

# PostgreSQL refuses to run as root.
if [ "$(id -u)" = 0 ]; then
    chown nobody . data/
    exec /usr/bin/setpriv --reuid=nobody --regid=nogroup --clear-groups sh "$0"
fi

if [ ! -d data/db ]; then
    rm -rf data/new
    printenv PGPASSWORD | initdb data/new --username=shop --pwfile=/dev/stdin --auth=scram-sha-256 --locale=C.UTF-8
    echo 'host all all all scram-sha-256' >> data/new/pg_hba.conf
    mv data/new data/db
fi

cp settings.conf data/db/postgresql.auto.conf
exec postgres -D data/db
