#!/usr/bin/env bash
# Creates the passwords, logins and certificates of docker-compose.yml in deploy/secrets/, which only its owner can enter. Existing files
# stay.
set -euo pipefail

deploy="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
secrets="$deploy/secrets"
mkdir -p "$secrets"
chmod 700 "$secrets"

keep() {
    [ -s "$secrets/$1" ] || printf '%s' "$2" > "$secrets/$1"
    # The programs in the containers run as other users; the folder keeps those of this machine out.
    chmod 644 "$secrets/$1"
}

draw() { od -An -N24 -tx1 /dev/urandom | tr -d ' \n'; }

# certify KIND NAME...: one certificate for all programs of a kind.
certify() {
    [ -s "$secrets/$1.key" ] || "$deploy/certificates.sh" "$secrets" "$1" "$@" localhost 127.0.0.1 > /dev/null
    chmod 644 "$secrets/$1.key"
}

keep database_password "$(draw)"
keep grafana_password "$(draw)"
password="$(cat "$secrets/database_password")"
keep cluster_database "Host=cluster-db;Database=mesos;Username=mesos;Password=$password;SSL Mode=Disable"
keep log_replicas "$(printf 'postgresql://mesos:%s@%s:5432/mesos?sslmode=disable\n' "$password" log1 "$password" log2 "$password" log3)"

certify silo silo1 silo2 silo3
certify agent agent1 agent2
keep admin_login "admin $(draw)"
keep agent_login "agents $(draw)"
# An agent must not learn the password with which Prometheus reads the silos.
keep silo_metrics_password "$(draw)"
keep agent_metrics_password "$(draw)"
keep agent_metrics_login "prometheus $(cat "$secrets/agent_metrics_password")"
keep credentials "$(printf '%s\n' "$(cat "$secrets/admin_login")" "$(cat "$secrets/agent_login")" \
    "prometheus $(cat "$secrets/silo_metrics_password")")"

cat << END
After 'docker compose up --build --detach':
  Commands  docker compose exec silo1 mesos state
  Web UI    https://127.0.0.1:5050/ui, with the name and the secret in $secrets/admin_login
            Your browser must trust $secrets/ca.crt, or accept the certificate once.
  Grafana   http://127.0.0.1:3000, as admin with the password in $secrets/grafana_password
END
