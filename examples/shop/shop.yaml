# A database, three web servers at one address, and a nightly job. The agents need Debian's postgresql and python3.
id: shop

apps:
  - id: db
    cpus: 0.3
    mem: 256
    secrets: &secrets
      password: {source: shop-password}
    env: &login
      PGUSER: shop
      PGDATABASE: postgres
      PGPASSWORD: {secret: password}
    container:
      type: MESOS
      volumes:
        - {containerPath: data, mode: RW, persistent: {size: 256}}
    healthChecks:
      - {protocol: TCP, delaySeconds: 0, intervalSeconds: 2}
    cmd: |
      set -e
      PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -1):$PATH
      # PostgreSQL refuses to run as root.
      if [ "$(id -u)" = 0 ]; then
        chown nobody . data/
        as="setpriv --reuid=nobody --regid=nogroup --clear-groups"
      fi
      if [ ! -d data/db ]; then
        rm -rf data/new
        $as sh -c 'printenv PGPASSWORD | initdb data/new --username=shop --pwfile=/dev/stdin --auth=scram-sha-256 --locale=C.UTF-8'
        echo 'host all all all scram-sha-256' >> data/new/pg_hba.conf
        echo 'CREATE TABLE orders (at timestamptz DEFAULT now())' | $as postgres --single -D data/new postgres
        mv data/new data/db
      fi
      exec $as postgres -D data/db -h "$LIBPROCESS_IP" -p "$PORT0" -k '' -c dynamic_shared_memory_type=mmap

  - id: web
    instances: 3
    cpus: 0.1
    mem: 64
    dependencies: [db]
    uses: [shop/db]
    publish:
      - {port: 8080, protocol: http}
    secrets: *secrets
    env:
      <<: *login
      GREETING: Welcome
    healthChecks:
      - {protocol: HTTP, path: /, delaySeconds: 0, intervalSeconds: 2}
    rollout: {deadlineSeconds: 120}
    args:
      - python3
      - -c
      - |
        import http.server, subprocess
        from os import environ as env

        def sql(query):
            psql = ["psql", "-XqAt", "-h", env["SHOP_DB_HOST"], "-p", env["SHOP_DB_PORT"], "-c", query]
            return subprocess.check_output(psql, text=True).strip()

        class Shop(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if self.path == "/":
                    self.answer(f"{env['GREETING']} from copy {env['MESOS_COPY_INDEX']}")
                elif self.path == "/orders":
                    self.answer("orders: " + sql("SELECT count(*) FROM orders"))
                else:
                    self.send_error(404)

            def do_POST(self):
                self.answer("orders: " + sql("INSERT INTO orders DEFAULT VALUES; SELECT count(*) FROM orders"))

            def answer(self, text):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(f"{text}\n".encode())

        # A copy that cannot log in to the database must not become healthy.
        try:
            print("starting with", sql("SELECT count(*) FROM orders"), "orders", flush=True)
        except subprocess.CalledProcessError:
            raise SystemExit(1)
        http.server.ThreadingHTTPServer.request_queue_size = 128
        http.server.ThreadingHTTPServer((env["LIBPROCESS_IP"], int(env["PORT0"])), Shop).serve_forever()

jobs:
  - id: report
    cron: 30 2 * * *
    cpus: 0.1
    mem: 32
    uses: [shop/db]
    secrets: *secrets
    env: *login
    cmd: psql -XqAt -h "$SHOP_DB_HOST" -p "$SHOP_DB_PORT" -c "SELECT 'orders so far', count(*) FROM orders"
