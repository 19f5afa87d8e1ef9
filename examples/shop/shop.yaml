# A database, a migration, three web servers at one address, and a nightly job. The agents need Debian's postgresql and python3.
id: ${STAGE}
variables: {STAGE: shop, PORT: 8080, COPIES: 3, GREETING: Welcome}

x-secrets: &secrets
  password: {source: "${STAGE}-password"}

# libpq reads these variables, so no command has to put them together.
x-database: &database
  PGHOST: {template: "{{ DB_HOST }}"}
  PGPORT: {template: "{{ DB_PORT }}"}
  PGUSER: shop
  PGDATABASE: postgres
  PGPASSWORD: {secret: password}

apps:
  - id: db
    cpus: 0.3
    mem: 256
    args: [sh, start-db.sh]
    files:
      - {path: start-db.sh, source: ./start-db.sh}
      - path: settings.conf
        template: |
          listen_addresses = '{{ LIBPROCESS_IP }}'
          port = {{ PORT0 }}
          unix_socket_directories = ''
          dynamic_shared_memory_type = mmap
    secrets: *secrets
    env:
      PGPASSWORD: {secret: password}
    container:
      type: MESOS
      volumes:
        - {containerPath: data, mode: RW, persistent: {size: 256}}
    healthChecks:
      - {protocol: TCP, delaySeconds: 0, intervalSeconds: 2}

  - id: web
    instances: ${COPIES}
    cpus: 0.1
    mem: 64
    args: [python3, web.py]
    files:
      - {path: web.py, source: ./web.py}
    dependencies: [migrate]
    uses: [./db]
    publish:
      - {port: "${PORT}", protocol: http}
    secrets: *secrets
    env:
      <<: *database
      GREETING: ${GREETING}
    healthChecks:
      - {protocol: HTTP, path: /, delaySeconds: 0, intervalSeconds: 2}
    rollout: {deadlineSeconds: 120}

jobs:
  - id: migrate
    cpus: 0.1
    mem: 32
    args: [psql, -X, --set=ON_ERROR_STOP=1, --file=schema.sql]
    files:
      - {path: schema.sql, source: ./schema.sql}
    dependencies: [db]
    uses: [./db]
    secrets: *secrets
    env: *database
    # PostgreSQL opens its port a moment before it takes logins.
    retries: 3
    retryDelaySeconds: 1

  - id: report
    cron: 30 2 * * *
    cpus: 0.1
    mem: 32
    args: [psql, -XqAt, -c, "SELECT 'orders so far', count(*) FROM orders"]
    uses: [./db]
    secrets: *secrets
    env: *database
