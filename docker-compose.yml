# A whole cluster on one machine, as it would stand on several: the registry's log on three PostgreSQL servers, another for the membership and
# the state of frameworks, three silos, two agents, Prometheus, and Grafana with its dashboards.
#
#   deploy/secrets.sh && docker compose up --build --detach
#   docker compose exec silo1 mesos state
#
# Nobody authenticates (--insecure): the network of this file has nobody else in it, and its ports are those of this machine alone. Beyond
# a trial: docs/operating/security.md.
#
# http://127.0.0.1:5050 (and 5150, 5250) is the cluster, http://127.0.0.1:9090 Prometheus, http://127.0.0.1:3000 Grafana: user admin, its
# password in deploy/secrets/grafana_password. Valid for Compose v1 (1.29) and v2.
x-postgres: &postgres
  image: ${POSTGRES_IMAGE:-postgres:17}
  environment:
    POSTGRES_USER: mesos
    POSTGRES_DB: mesos
    POSTGRES_PASSWORD_FILE: /run/secrets/database_password
  secrets:
    - database_password
  healthcheck:
    test: ["CMD", "pg_isready", "--username=mesos", "--dbname=mesos", "--host=127.0.0.1"]
    interval: 5s
    timeout: 5s
    retries: 24
  restart: unless-stopped

x-build: &build
  context: .
  dockerfile: deploy/docker/Dockerfile
  args:
    SDK_IMAGE: ${SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:10.0}
    RUNTIME_IMAGE: ${RUNTIME_IMAGE:-mcr.microsoft.com/dotnet/aspnet:10.0}
    MESOS_COMMIT: ${MESOS_COMMIT:-unknown}
    MESOS_BRANCH: ${MESOS_BRANCH:-}
    MESOS_TAG: ${MESOS_TAG:-}

x-silo: &silo
  build:
    <<: *build
    target: silo
  image: mesos-orleans-silo
  environment:
    MESOS_CLUSTER: compose
    MESOS_CLUSTER_DATABASE: file:///run/secrets/cluster_database
    MESOS_LOG_REPLICAS: file:///run/secrets/log_replicas
    MESOS_MASTER: silo1:5050,silo2:5050,silo3:5050
  secrets:
    - cluster_database
    - log_replicas
  healthcheck:
    test: ["CMD", "/opt/mesos-orleans/bin/healthy", "5050", "/master/ready"]
    interval: 5s
    timeout: 5s
    retries: 24
  depends_on:
    cluster-db:
      condition: service_healthy
    log1:
      condition: service_healthy
    log2:
      condition: service_healthy
    log3:
      condition: service_healthy
  restart: unless-stopped
  stop_grace_period: 30s

x-agent: &agent
  build:
    <<: *build
    target: agent
  image: mesos-orleans-agent
  environment:
    MESOS_MASTER: silo1:5050,silo2:5050,silo3:5050
  # Its children that nobody waits for are those of tasks.
  init: true
  healthcheck:
    test: ["CMD", "/opt/mesos-orleans/bin/healthy", "5051", "/slave(1)/health"]
    interval: 5s
    timeout: 5s
    retries: 24
  depends_on:
    silo1:
      condition: service_healthy
  restart: unless-stopped
  stop_grace_period: 30s

services:
  log1:
    <<: *postgres
    volumes: ["log1:/var/lib/postgresql/data"]
  log2:
    <<: *postgres
    volumes: ["log2:/var/lib/postgresql/data"]
  log3:
    <<: *postgres
    volumes: ["log3:/var/lib/postgresql/data"]
  cluster-db:
    <<: *postgres
    volumes: ["cluster-db:/var/lib/postgresql/data"]

  silo1:
    <<: *silo
    hostname: silo1
    command: ["silo", "--ip=0.0.0.0", "--insecure", "--hostname=silo1", "--work_dir=/var/lib/mesos"]
    ports: ["127.0.0.1:5050:5050"]
    volumes: ["silo1:/var/lib/mesos"]
  silo2:
    <<: *silo
    hostname: silo2
    command: ["silo", "--ip=0.0.0.0", "--insecure", "--hostname=silo2", "--work_dir=/var/lib/mesos"]
    ports: ["127.0.0.1:5150:5050"]
    volumes: ["silo2:/var/lib/mesos"]
  silo3:
    <<: *silo
    hostname: silo3
    command: ["silo", "--ip=0.0.0.0", "--insecure", "--hostname=silo3", "--work_dir=/var/lib/mesos"]
    ports: ["127.0.0.1:5250:5050"]
    volumes: ["silo3:/var/lib/mesos"]

  agent1:
    <<: *agent
    hostname: agent1
    command: ["agent", "--ip=0.0.0.0", "--insecure", "--hostname=agent1", "--work_dir=/var/lib/mesos"]
    ports: ["127.0.0.1:5051:5051"]
    volumes: ["agent1:/var/lib/mesos"]
  agent2:
    <<: *agent
    hostname: agent2
    command: ["agent", "--ip=0.0.0.0", "--insecure", "--hostname=agent2", "--work_dir=/var/lib/mesos"]
    ports: ["127.0.0.1:5151:5051"]
    volumes: ["agent2:/var/lib/mesos"]

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus", "--storage.tsdb.retention.time=15d"]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./deploy/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    healthcheck:
      test: ["CMD", "wget", "--quiet", "--spider", "http://127.0.0.1:9090/-/healthy"]
      interval: 5s
      timeout: 5s
      retries: 24
    depends_on:
      silo1:
        condition: service_healthy
    restart: unless-stopped

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana_password
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    secrets:
      - grafana_password
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    healthcheck:
      test: ["CMD", "wget", "--quiet", "--spider", "http://127.0.0.1:3000/api/health"]
      interval: 5s
      timeout: 5s
      retries: 24
    depends_on:
      prometheus:
        condition: service_healthy
    restart: unless-stopped

volumes:
  log1: {}
  log2: {}
  log3: {}
  cluster-db: {}
  silo1: {}
  silo2: {}
  silo3: {}
  agent1: {}
  agent2: {}
  prometheus: {}
  grafana: {}

secrets:
  database_password:
    file: ./deploy/secrets/database_password
  grafana_password:
    file: ./deploy/secrets/grafana_password
  cluster_database:
    file: ./deploy/secrets/cluster_database
  log_replicas:
    file: ./deploy/secrets/log_replicas
