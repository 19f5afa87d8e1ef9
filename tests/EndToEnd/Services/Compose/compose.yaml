name: store

x-database: &database
  PGHOST: db
  PGUSER: store
  PGDATABASE: postgres

services:
  db:
    image: mesos-test/store:1
    entrypoint: /start-db
    restart: always
    secrets: [password]
    volumes: ["db_data:/var/lib/postgresql"]
    healthcheck: {test: [CMD, pg_isready, -h, db], interval: 1s}

  cache:
    image: mesos-test/store:1
    container_name: store_cache
    command: redis-server --protected-mode no --save ""
    restart: always

  migrate:
    image: mesos-test/store:1
    command: sh -ec 'PGPASSWORD=$$(cat /run/secrets/password) psql -v ON_ERROR_STOP=1 -f /schema.sql; echo ${TAG} > /static/release'
    environment: *database
    secrets: [password]
    volumes: ["./schema.sql:/schema.sql:ro", "static:/static"]
    depends_on:
      db: {condition: service_healthy}

  web:
    image: mesos-test/store:1
    command: busybox httpd -f -p 8000 -h /www
    stop_signal: SIGKILL
    restart: always
    environment:
      <<: *database
      TAG: ${TAG}
    secrets: [password]
    volumes: ["./cgi-bin:/www/cgi-bin:ro"]
    healthcheck: {test: "busybox wget -qO- localhost:8000/cgi-bin/orders", interval: 1s}
    deploy: {replicas: 2}
    depends_on:
      cache: {condition: service_started}
      migrate: {condition: service_completed_successfully}

  proxy:
    image: mesos-test/store:1
    command: [nginx, -c, /etc/nginx/nginx.conf]
    restart: always
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro", "static:/static:ro"]
    depends_on:
      web: {condition: service_healthy}

volumes:
  db_data:
  static:

secrets:
  password: {environment: PASSWORD}
