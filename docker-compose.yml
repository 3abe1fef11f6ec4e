# Single-machine production deployment. See docs/install.md, "Docker Compose".
#
#   docker compose up -d --build            start
#   docker compose --profile '*' stop       stop, including the optional parts
#
# COMPOSE_PROFILES=demo adds a simulated fleet and an earthquake every three minutes.
# TELLTALE_IMAGE selects a release's published images: start with --no-build instead of --build.
# HTTPS_DOMAIN publishes everything on that host name, with TLS. Ports without TLS are published on 127.0.0.1 only, because API
# keys could be intercepted.
# Put variables in the .env file in this folder, so that every command uses the same values; .env.example lists them.
name: telltale

# Services that can use several cores have no CPU limit: Docker rejects a limit above the machine's core count.

x-hardened: &hardened
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  read_only: true
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '5' }

# A published image has the tag of its release. One that is built here keeps its tag, so that an upgrade does not restart PostgreSQL.
x-postgres-image: &postgres-image ${TELLTALE_IMAGE:-telltale-postgres:17-3.5}${TELLTALE_IMAGE:+-postgres:${TELLTALE_VERSION:-0.8.0}}

x-telltale: &telltale
  <<: *hardened
  image: &image ${TELLTALE_IMAGE:-telltale}:${TELLTALE_VERSION:-0.8.0}
  # Only init builds or pulls the image: parallel builds of one tag race.
  pull_policy: never

# Access control for alert subscribers. Shared with admin, so that "telltale doctor" can check it.
x-alert-access: &alert-access
  TELLTALE_BROADCASTER_PUBLIC: ${ALERTS_PUBLIC:-false}
  TELLTALE_BROADCASTER_JWKS_PATH: ${ALERTS_JWKS_PATH-/secrets/tokens/jwks.json}

# `${NAME:+text}` is the text if NAME is set, and empty otherwise.
x-console-url: &console-url ${CONSOLE_URL:-${HTTPS_DOMAIN:+https://}${HTTPS_DOMAIN:-http://127.0.0.1:8082}}
x-trusted-proxies: &trusted-proxies ${HTTPS_DOMAIN:+172.31.240.2${TRUSTED_PROXIES:+,}}${TRUSTED_PROXIES:-}
# 01 or 0. A profile would need a second setting.
x-https-replicas: &https-replicas 0${HTTPS_DOMAIN:+1}

# For the services that hold many connections.
x-open-files: &open-files
  nofile: ${NOFILE:-65536}

x-service: &service
  <<: *telltale
  restart: unless-stopped
  networks: [backend]

x-redis: &redis
  <<: *hardened
  image: redis:7.4
  user: '10004:10004'
  restart: unless-stopped
  stop_grace_period: 30s
  deploy:
    resources:
      limits: { cpus: '1', memory: 2g, pids: 50 }
  depends_on:
    init: { condition: service_completed_successfully }
  healthcheck:
    # The health log shows whether Redis is unreachable or still loading its data, with an estimate of the time left.
    test: ['CMD', 'sh', '/redis-health.sh']
    interval: 5s
    timeout: 3s
    retries: 10
    # A large append-only file takes minutes to load. Dependent services start as soon as it has loaded.
    start_period: 30m

x-redis-node: &redis-node
  <<: *redis
  profiles: [cluster]
  volumes:
    - ./deploy/docker/redis.conf:/etc/redis/redis.conf:ro
    - ./deploy/docker/redis-health.sh:/redis-health.sh:ro
    - secrets:/secrets:ro
    - redis-cluster:/data:nocopy

services:
  # Creates missing secrets, each owned by the user that reads it. This is the only root container; it has no network and only the
  # capabilities needed to change file ownership.
  init:
    <<: *hardened
    image: *image
    build: { context: ., dockerfile: deploy/docker/Dockerfile }
    user: '0:0'
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    restart: 'no'
    command:
      - node
      - dist/scripts/init.js
      - --secrets=/secrets
      - --logins=/logins
      # init rejects a change of mode that would abandon the Redis that holds the data.
      - --redis-mode=${REDIS_MODE:-redis}
      - --profiles=${COMPOSE_PROFILES:-}
      - --https-domain=${HTTPS_DOMAIN:-}
      - --mounted=/deploy
      - --own
      - caddy:/volumes/caddy
      - redis:/volumes/redis
      - redis:/volumes/redis-cluster/1
      - redis:/volumes/redis-cluster/2
      - redis:/volumes/redis-cluster/3
      - redis:/volumes/redis-cluster/4
      - redis:/volumes/redis-cluster/5
      - redis:/volumes/redis-cluster/6
      - worker:/volumes/fleet
      - api:/volumes/backups
    # For restoring the secrets: see docs/backup.md.
    environment:
      TELLTALE_BACKUP_PASSPHRASE: ${BACKUP_PASSPHRASE:-}
    volumes:
      - secrets:/secrets
      - logins:/logins
      - redis:/volumes/redis
      - redis-cluster:/volumes/redis-cluster
      - fleet:/volumes/fleet
      - caddy:/volumes/caddy
      - ${BACKUP_DIR:-backups}:/volumes/backups
      # What the other containers mount from the clone. init fails if they could not read it.
      - ./deploy/docker/Caddyfile:/deploy/docker/Caddyfile:ro
      - ./deploy/docker/create-cluster.sh:/deploy/docker/create-cluster.sh:ro
      - ./deploy/docker/mosquitto.conf:/deploy/docker/mosquitto.conf:ro
      - ./deploy/docker/postgres-roles.sh:/deploy/docker/postgres-roles.sh:ro
      - ./deploy/docker/redis-health.sh:/deploy/docker/redis-health.sh:ro
      - ./deploy/docker/redis.conf:/deploy/docker/redis.conf:ro
      - ./deploy/docker/run-mosquitto.sh:/deploy/docker/run-mosquitto.sh:ro
      - ./deploy/grafana/dashboards:/deploy/grafana/dashboards:ro
      - ./deploy/grafana/provisioning:/deploy/grafana/provisioning:ro
      - ./deploy/prometheus:/deploy/prometheus:ro
    deploy:
      resources:
        limits: { cpus: '1', memory: 256m, pids: 100 }

  postgres:
    <<: *hardened
    image: *postgres-image
    build:
      context: deploy/docker/postgres
      args: { POSTGIS_IMAGE: '${POSTGIS_IMAGE:-}' }
    user: '999:999'
    restart: unless-stopped
    stop_grace_period: 1m
    shm_size: 256m
    environment:
      POSTGRES_USER: postgres
      POSTGRES_DB: telltale
      POSTGRES_PASSWORD_FILE: /secrets/postgres/superuser-password
      POSTGRES_INITDB_ARGS: --data-checksums --auth-host=scram-sha-256
    volumes:
      - ./deploy/docker/postgres-roles.sh:/docker-entrypoint-initdb.d/20-roles.sh:ro
      - secrets:/secrets:ro
      - postgres:/var/lib/postgresql/data
    tmpfs: ['/tmp', '/var/run/postgresql:uid=999,gid=999,mode=0775']
    networks: [database]
    deploy:
      resources:
        limits: { memory: 2g, pids: 200 }
    depends_on:
      init: { condition: service_completed_successfully }
    healthcheck:
      # Check over TCP: during initialisation, PostgreSQL listens only on its Unix socket.
      test: ['CMD', 'pg_isready', '-h', '127.0.0.1', '-U', 'postgres', '-d', 'telltale']
      interval: 5s
      timeout: 3s
      retries: 10
      start_period: 60s

  redis:
    <<: *redis
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data']
    networks: [backend]
    volumes:
      - ./deploy/docker/redis.conf:/etc/redis/redis.conf:ro
      - ./deploy/docker/redis-health.sh:/redis-health.sh:ro
      - secrets:/secrets:ro
      # Without nocopy, Docker resets the owner of an empty volume to that of /data in the image.
      - redis:/data:nocopy

  mosquitto:
    <<: *hardened
    image: eclipse-mosquitto:2.0.23
    user: '1883:1883'
    command: ['sh', '/run-mosquitto.sh', '/mosquitto/config/mosquitto.conf']
    restart: unless-stopped
    # Port 1885 is reserved for ingest and is not published.
    ports: ['${PUBLISH_ADDRESS:-127.0.0.1}:1883:1883']
    volumes:
      - ./deploy/docker/run-mosquitto.sh:/run-mosquitto.sh:ro
      - ./deploy/docker/mosquitto.conf:/mosquitto/config/mosquitto.conf:ro
      - logins:/mosquitto/logins:ro
      - mosquitto:/mosquitto/data
    tmpfs: ['/mosquitto/log']
    networks: [edge, backend]
    deploy:
      resources:
        limits: { cpus: '1', memory: 3g, pids: 20 }
    depends_on:
      init: { condition: service_completed_successfully }
    healthcheck:
      test: ['CMD', 'nc', '-z', '127.0.0.1', '1883']
      interval: 10s
      timeout: 3s
      retries: 5
      start_period: 10s

  # Writes Mosquitto's password and ACL files from the registry, as Mosquitto's user. The Mosquitto container watches them itself:
  # a container that joined its PID namespace to signal it would die with it, and Docker does not retry joining a stopped one.
  broker-logins:
    <<: *service
    user: '1883:1883'
    command:
      - node
      - dist/scripts/broker-logins.js
      - --folder=/logins
      - --ingest-password-file=/secrets/broker-logins/mqtt-password
      - --admin-host=0.0.0.0
      - --admin-port=9104
    environment:
      DATABASE_URL_FILE: /secrets/broker-logins/database-url
      REDIS_URL_FILE: /secrets/broker-logins/${REDIS_MODE:-redis}-url
    volumes:
      - secrets:/secrets:ro
      - logins:/logins
    networks: [backend, database]
    deploy:
      resources:
        limits: { cpus: '0.5', memory: 256m, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9104']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  # Migrates the database, then exits.
  migrate:
    <<: *telltale
    user: '10002:10002'
    restart: on-failure
    command: [node, dist/scripts/migrate.js]
    environment:
      DATABASE_URL_FILE: /secrets/worker/database-url
    volumes: ['secrets:/secrets:ro']
    networks: [database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 256m, pids: 100 }
    depends_on:
      postgres: { condition: service_healthy }

  worker:
    <<: *service
    user: '10002:10002'
    command: [node, dist/services/worker/main.js]
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_WORKER_HOST: 0.0.0.0
      DATABASE_URL_FILE: /secrets/worker/database-url
      REDIS_URL_FILE: /secrets/worker/${REDIS_MODE:-redis}-url
    volumes: ['secrets:/secrets:ro']
    networks: [backend, database]
    deploy:
      resources:
        limits: { memory: 1g, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9102']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  ingest:
    <<: *service
    user: '10001:10001'
    command: [node, dist/services/ingest/main.js]
    ports: ['${PUBLISH_ADDRESS:-127.0.0.1}:8080:8080']
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_INGEST_HOST: 0.0.0.0
      TELLTALE_INGEST_ADMIN_HOST: 0.0.0.0
      # Set explicitly, because a container sees all of the host's cores regardless of its CPU limit.
      TELLTALE_INGEST_VERIFY_THREADS: '1'
      # With 16 shards and 30 readings per message, this uses 800 of the 1200 MB in deploy/docker/redis.conf. Raise both together.
      TELLTALE_INGEST_MAX_BACKLOG: '32768'
      TELLTALE_INGEST_TRUSTED_PROXIES: *trusted-proxies
      TELLTALE_INGEST_MQTT_GROUP_FILE: /secrets/ingest/mqtt-group
      MQTT_URL_FILE: /secrets/ingest/mqtt-url
      REDIS_URL_FILE: /secrets/ingest/${REDIS_MODE:-redis}-url
    volumes: ['secrets:/secrets:ro']
    networks: [edge, backend]
    ulimits: *open-files
    deploy:
      resources:
        limits: { memory: 1g, pids: 100 }
    depends_on:
      mosquitto: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9101']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  broadcaster:
    <<: *service
    user: '10003:10003'
    command: [node, dist/services/broadcaster/main.js]
    ports: ['${PUBLISH_ADDRESS:-127.0.0.1}:8081:8081']
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_BROADCASTER_HOST: 0.0.0.0
      TELLTALE_BROADCASTER_ADMIN_HOST: 0.0.0.0
      TELLTALE_BROADCASTER_TRUSTED_PROXIES: *trusted-proxies
      TELLTALE_BROADCASTER_PUBLIC_URL: ${HTTPS_DOMAIN:+https://${HTTPS_DOMAIN:-}/stream}
      <<: *alert-access
      TELLTALE_API_SERVICE_KEYS_DIR: /secrets/broadcaster/service-keys
      REDIS_URL_FILE: /secrets/broadcaster/${REDIS_MODE:-redis}-url
    volumes: ['secrets:/secrets:ro']
    networks: [edge, backend]
    ulimits: *open-files
    deploy:
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    depends_on:
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9103']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  # The REST API and the console. Ingest and alerting do not depend on it.
  api:
    <<: *service
    user: '10005:10005'
    command: [node, dist/services/api/main.js]
    ports: ['${PUBLISH_ADDRESS:-127.0.0.1}:8082:8082']
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_API_HOST: 0.0.0.0
      TELLTALE_API_ADMIN_HOST: 0.0.0.0
      TELLTALE_API_PUBLIC_URL: *console-url
      TELLTALE_API_TRUSTED_PROXIES: *trusted-proxies
      TELLTALE_API_KEY_RING_FILE: /secrets/api/key-ring
      TELLTALE_API_TOKENS_DIR: /secrets/api/tokens
      TELLTALE_API_ALERTS_URL: http://broadcaster:8081
      TELLTALE_API_INGEST_URL: http://ingest:8080
      TELLTALE_API_INGEST_PUBLIC_URL: ${INGEST_PUBLIC_URL:-${HTTPS_DOMAIN:+https://${HTTPS_DOMAIN:-}}}
      TELLTALE_API_SERVICE_KEYS_DIR: /secrets/api/service-keys
      TELLTALE_NOTIFIER_ALLOWED_NETWORKS: ${NOTIFY_NETWORKS:-}
      TELLTALE_NOTIFIER_HTTP_PROXY: ${NOTIFY_HTTP_PROXY:-}
      TELLTALE_NOTIFIER_NO_PROXY: ${NOTIFY_NO_PROXY:-}
      REDIS_URL_FILE: /secrets/api/${REDIS_MODE:-redis}-url
      DATABASE_URL_FILE: /secrets/api/database-url
    volumes: ['secrets:/secrets:ro']
    networks: [edge, backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9105']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  # Runs long jobs, such as backtests and imports. Downloads past earthquakes from the data centres that an admin has chosen.
  jobs:
    <<: *service
    user: '10007:10007'
    command: [node, dist/services/jobs/main.js]
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_JOBS_HOST: 0.0.0.0
      TELLTALE_API_KEY_RING_FILE: /secrets/jobs/key-ring
      REDIS_URL_FILE: /secrets/jobs/${REDIS_MODE:-redis}-url
      DATABASE_URL_FILE: /secrets/jobs/database-url
      TELLTALE_NOTIFIER_ALLOWED_NETWORKS: ${NOTIFY_NETWORKS:-}
      TELLTALE_NOTIFIER_HTTP_PROXY: ${NOTIFY_HTTP_PROXY:-}
      TELLTALE_NOTIFIER_NO_PROXY: ${NOTIFY_NO_PROXY:-}
      XDG_CACHE_HOME: /tmp
    volumes: ['secrets:/secrets:ro']
    tmpfs: ['/tmp:size=192m,mode=1777']
    networks: [outward, backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9107']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  # Sends notifications to mail servers and user-configured endpoints, so it has its own outbound network.
  notifier:
    <<: *service
    user: '10006:10006'
    command: [node, dist/services/notifier/main.js]
    environment:
      TELLTALE_LOG_LEVEL: ${LOG_LEVEL:-info}
      TELLTALE_NOTIFIER_HOST: 0.0.0.0
      TELLTALE_NOTIFIER_INGEST_URL: http://ingest:8080
      TELLTALE_NOTIFIER_BROADCASTER_URL: http://broadcaster:8081
      TELLTALE_API_SERVICE_KEYS_DIR: /secrets/notifier/service-keys
      TELLTALE_NOTIFIER_ALLOWED_NETWORKS: ${NOTIFY_NETWORKS:-}
      TELLTALE_NOTIFIER_HTTP_PROXY: ${NOTIFY_HTTP_PROXY:-}
      TELLTALE_NOTIFIER_SMTP_PROXY: ${NOTIFY_SMTP_PROXY:-}
      TELLTALE_NOTIFIER_NO_PROXY: ${NOTIFY_NO_PROXY:-}
      TELLTALE_NOTIFIER_STREAM_ONLY: ${STREAM_ONLY:-false}
      TELLTALE_API_PUBLIC_URL: *console-url
      TELLTALE_API_KEY_RING_FILE: /secrets/notifier/key-ring
      REDIS_URL_FILE: /secrets/notifier/${REDIS_MODE:-redis}-url
      DATABASE_URL_FILE: /secrets/notifier/database-url
    volumes: ['secrets:/secrets:ro']
    networks: [outward, backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 512m, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9106']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  # Obtains and renews the certificate, and serves the console, telemetry and the alert stream. It waits for no service, so that
  # devices and subscribers get through while the API is down.
  caddy:
    <<: *hardened
    image: caddy:2.11
    user: '10443:10443'
    # The image's binary has this file capability, and cannot be executed without it.
    cap_add: [NET_BIND_SERVICE]
    restart: unless-stopped
    command: [caddy, run, --config, /etc/caddy/Caddyfile]
    # IPv4 only: Docker would forward all IPv6 clients from one address, and they would share its rate limits and blocks.
    ports: ['0.0.0.0:80:80', '0.0.0.0:443:443']
    environment:
      HTTPS_DOMAIN: ${HTTPS_DOMAIN:-}
    volumes:
      - ./deploy/docker/Caddyfile:/etc/caddy/Caddyfile:ro
      - caddy:/data:nocopy
    networks:
      public:
      # The address in x-trusted-proxies.
      backend: { ipv4_address: 172.31.240.2 }
    ulimits: *open-files
    deploy:
      replicas: *https-replicas
      resources:
        limits: { memory: 2g, pids: 500 }
    depends_on:
      init: { condition: service_completed_successfully }
    healthcheck:
      test: ['CMD', 'nc', '-z', '127.0.0.1', '443']
      interval: 10s
      timeout: 3s
      retries: 5
      start_period: 10s

  # Serves MQTT over TLS with Caddy's certificate, which only Caddy's user can read.
  mqtt-tls:
    <<: *service
    user: '10443:10443'
    command:
      - node
      - dist/scripts/mqtt-tls.js
      - --domain=${HTTPS_DOMAIN:-}
      - --storage=/caddy
      - --port=8883
      - --broker=mqtt://mosquitto:1883
    ports: ['0.0.0.0:8883:8883']
    volumes: ['caddy:/caddy:ro']
    networks: [public, backend]
    ulimits: *open-files
    deploy:
      replicas: *https-replicas
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    depends_on:
      mosquitto: { condition: service_healthy }
    healthcheck:
      test: ['CMD', 'bash', '-c', ': < /dev/tcp/127.0.0.1/8883']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.13.2
    user: '65534:65534'
    restart: unless-stopped
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=30d
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    networks: [backend]
    deploy:
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    healthcheck:
      test: ['CMD', 'wget', '-q', '-O', '/dev/null', 'http://127.0.0.1:9090/-/ready']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s

  grafana:
    <<: *hardened
    image: grafana/grafana:12.4.9
    user: '472:0'
    restart: unless-stopped
    # Loopback only; use a reverse proxy for remote access.
    ports: ['127.0.0.1:3000:3000']
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /secrets/grafana/admin-password
      GF_USERS_ALLOW_SIGN_UP: 'false'
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: 'false'
      GF_ANALYTICS_FEEDBACK_LINKS_ENABLED: 'false'
      GF_NEWS_NEWS_FEED_ENABLED: 'false'
      # No downloads at startup: the required data sources are included in the image.
      GF_PLUGINS_PREINSTALL_DISABLED: 'true'
      GF_PLUGINS_PUBLIC_KEY_RETRIEVAL_DISABLED: 'true'
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/etc/grafana/dashboards:ro
      - secrets:/secrets:ro
      - grafana:/var/lib/grafana
    tmpfs: ['/tmp']
    networks: [edge, backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 512m, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }
    healthcheck:
      test: ['CMD', 'wget', '-q', '-O', '/dev/null', 'http://127.0.0.1:3000/api/health']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 60s

  # Signs for off-the-shelf sensors; see docs/sensors.md. It is a client of the published ports, so it can run alone on another
  # machine. The host's network preserves the sender addresses that identify Raspberry Shakes.
  gateway:
    <<: *telltale
    profiles: [gateway]
    user: '10008:10008'
    restart: unless-stopped
    network_mode: host
    command: [node, dist/services/gateway/main.js, --json, --metrics-port=9108]
    environment:
      TELLTALE_GATEWAY_DATA: /var/lib/telltale-gateway
    volumes: ['gateway:/var/lib/telltale-gateway']
    deploy:
      resources:
        limits: { cpus: '1', memory: 256m, pids: 100 }
    healthcheck:
      test: ['CMD', 'bash', 'deploy/docker/ready.sh', '9108']
      interval: 30s
      timeout: 5s
      retries: 3
      start_period: 20s

  # Scheduled backups: see docs/backup.md. The API's secrets include every key that stored data depends on.
  backup:
    <<: *service
    user: '10005:10005'
    command:
      - node
      - dist/cli/main.js
      - backup
      - /backups
      - --secrets=/secrets/api
      - --repeat
      - --every=${BACKUP_EVERY:-1d}
      - --keep=${BACKUP_KEEP:-7}
    environment:
      TELLTALE_BACKUP_PASSPHRASE: ${BACKUP_PASSPHRASE:-}
      REDIS_URL_FILE: /secrets/api/${REDIS_MODE:-redis}-url
      DATABASE_URL_FILE: /secrets/api/database-url
    volumes: ['secrets:/secrets:ro', '${BACKUP_DIR:-backups}:/backups']
    networks: [backend, database]
    deploy:
      resources:
        limits: { cpus: '0.5', memory: 512m, pids: 100 }
    depends_on:
      postgres: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck:
      # A minimal check is enough: Telltale's health reports a failed or overdue backup.
      test: ['CMD', 'test', '-w', '/backups']
      interval: 60s

  # The operator CLI, for example: docker compose run --rm admin node dist/cli/main.js devices clocks
  admin:
    <<: *telltale
    profiles: [tools]
    user: '10002:10002'
    restart: 'no'
    command: [node, dist/cli/main.js, --help]
    environment:
      <<: *alert-access
      DATABASE_URL_FILE: /secrets/worker/database-url
      MQTT_URL_FILE: /secrets/worker/mqtt-url
      REDIS_URL_FILE: /secrets/worker/${REDIS_MODE:-redis}-url
      TELLTALE_INGEST_URL: http://ingest:8080
      TELLTALE_ALERTS_URL: ws://broadcaster:8081/ws/alerts
      TELLTALE_API_KEY_RING_FILE: /secrets/worker/key-ring
      TELLTALE_API_PUBLIC_URL: *console-url
      XDG_CACHE_HOME: /tmp
    volumes: ['secrets:/secrets:ro']
    # "telltale past-earthquakes" downloads from data centres. Its cache counts towards the memory limit.
    tmpfs: ['/tmp:size=192m,mode=1777']
    networks: [outward, backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 1g, pids: 100 }
    depends_on:
      migrate: { condition: service_completed_successfully }

  # Registers the simulated fleet and the demo rules, then exits.
  demo-register:
    <<: *telltale
    profiles: [demo]
    user: '10002:10002'
    restart: on-failure
    command:
      - sh
      - -ec
      - |
        node dist/firmware-sim/main.js manifest --devices 50 --scenario demo --appliances --fleet /fleet --out /fleet/manifest.json
        node dist/cli/main.js demo install /fleet/manifest.json deploy/demo/rules.json
    environment:
      DATABASE_URL_FILE: /secrets/worker/database-url
      REDIS_URL_FILE: /secrets/worker/${REDIS_MODE:-redis}-url
    volumes:
      - secrets:/secrets:ro
      - fleet:/fleet
    networks: [backend, database]
    deploy:
      resources:
        limits: { cpus: '1', memory: 256m, pids: 100 }
    depends_on:
      worker: { condition: service_healthy }

  demo:
    <<: *service
    profiles: [demo]
    user: '10002:10002'
    command: [node, dist/scripts/demo.js, --url, 'http://ingest:8080', --fleet, /fleet]
    environment:
      REDIS_URL_FILE: /secrets/worker/${REDIS_MODE:-redis}-url
    volumes: ['secrets:/secrets:ro', 'fleet:/fleet']
    deploy:
      resources:
        limits: { cpus: '1', memory: 384m, pids: 100 }
    depends_on:
      demo-register: { condition: service_completed_successfully }
      ingest: { condition: service_healthy }
    healthcheck:
      # A minimal check is enough: the simulator exits on fatal errors.
      test: ['CMD', 'test', '-s', '/fleet/manifest.json']
      interval: 60s

  # Redis Cluster of three masters and three replicas. Enable with COMPOSE_PROFILES=cluster and REDIS_MODE=redis-cluster.
  redis-1:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/1', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.11 }

  redis-2:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/2', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.12 }

  redis-3:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/3', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.13 }

  redis-4:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/4', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.14 }

  redis-5:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/5', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.15 }

  redis-6:
    <<: *redis-node
    command: ['redis-server', '/etc/redis/redis.conf', '--dir', '/data/6', '--cluster-enabled', 'yes']
    networks:
      backend: { ipv4_address: 172.31.240.16 }

  redis-cluster:
    <<: *hardened
    image: redis:7.4
    profiles: [cluster]
    user: '10004:10004'
    restart: on-failure
    command:
      - sh
      - /create-cluster.sh
      - 172.31.240.11:6379
      - 172.31.240.12:6379
      - 172.31.240.13:6379
      - 172.31.240.14:6379
      - 172.31.240.15:6379
      - 172.31.240.16:6379
    volumes:
      - ./deploy/docker/create-cluster.sh:/create-cluster.sh:ro
      - secrets:/secrets:ro
    networks: [backend]
    deploy:
      resources:
        limits: { cpus: '0.5', memory: 64m, pids: 20 }
    depends_on:
      redis-1: { condition: service_healthy }
      redis-2: { condition: service_healthy }
      redis-3: { condition: service_healthy }
      redis-4: { condition: service_healthy }
      redis-5: { condition: service_healthy }
      redis-6: { condition: service_healthy }

networks:
  # Services with a published port.
  edge:
  # The TLS ports. Separate from edge, so that Caddy reaches the services from its fixed address.
  public:
  # Outbound traffic only; no published ports.
  outward:
  # The remaining networks have no external access. Caddy and the Redis Cluster nodes have fixed addresses.
  backend:
    internal: true
    ipam:
      config: [{ subnet: 172.31.240.0/24, ip_range: 172.31.240.128/25 }]
  # Separate, so that ingest, the broadcaster and the broker cannot reach the database.
  database:
    internal: true

volumes:
  secrets:
  logins:
  postgres:
  redis:
  redis-cluster:
  mosquitto:
  caddy:
  prometheus:
  grafana:
  fleet:
  backups:
  gateway:
