# Clusterwright with PostgreSQL, for a proxy on this host such as contrib/nginx.conf. In this folder:
#   printf 'PUBLIC_URL=https://plans.example.com\nDATABASE_PASSWORD=%s\n' "$(openssl rand -hex 24)" >.env && chmod 600 .env
#   docker compose up --detach --build
#   docker compose logs web          # has the code for the first account
name: clusterwright

x-clusterwright: &clusterwright
  image: clusterwright
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  volumes: ["data:/data"]
  environment:
    PUBLIC_URL: ${PUBLIC_URL:?set it in .env}
    DATABASE_URL: postgres://clusterwright:${DATABASE_PASSWORD:?set it in .env}@db:5432/clusterwright
    TRUSTED_PROXIES: 172.30.80.1 # this host, as the containers see it
    LOG_FORMAT: json
    EMAIL_URL: ${EMAIL_URL:-}

services:
  web:
    <<: *clusterwright
    build:
      context: ..
      dockerfile: contrib/Containerfile
    ports: ["127.0.0.1:8000:8000"]
    depends_on:
      db: {condition: service_healthy}
    healthcheck:
      test: [CMD, python, -c, "import urllib.request as r; r.urlopen('http://127.0.0.1:8000/readyz')"]
      start_period: 2m

  worker: # more of them: docker compose up --detach --scale worker=3
    <<: *clusterwright
    command: [worker]
    stop_grace_period: 300s # as in clusterwright-worker@.service
    depends_on:
      web: {condition: service_healthy}

  db:
    image: postgres:17-bookworm
    restart: unless-stopped
    environment:
      POSTGRES_USER: clusterwright
      POSTGRES_PASSWORD: ${DATABASE_PASSWORD}
    volumes: ["database:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, --username, clusterwright, --host, 127.0.0.1]
      interval: 5s

volumes:
  data:
  database:

networks:
  default:
    ipam:
      config: [{subnet: 172.30.80.0/24, gateway: 172.30.80.1}]
