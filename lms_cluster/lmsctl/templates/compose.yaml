# Containers instead of the systemd services. Needs Docker Compose 2.24 or later: see docker compose version.
# Give each machine this file, the Dockerfile, and its own files, which docs/operators/installation.md lists.
# On every machine, as root in their folder:
#   python3.15 -m pip wheel --no-deps --wheel-dir . PATH_OF_THE_REPOSITORY
#   cp PATH_OF_THE_REPOSITORY/constraints.txt .
#   chown -R 900 .
#   docker compose build node
#   systemctl enable docker
# For each node, on its machine, with its own id instead of $first:
#   echo NODE=$first > .env
#   docker compose run --rm node lmsctl --config $folder/cluster.toml init --node $first
#   docker compose up --detach node
# On the machine of the tutor, with tutor2 instead on that of a second one:
#   docker compose up --detach tutor
# When all nodes run, on one of the machines:
#   docker compose run --rm node lmsctl --config $folder/cluster.toml bootstrap NAME
# There also, with HOMEROOM_WEB_URL=https://... in web.env, behind a reverse proxy to 127.0.0.1:8080:
#   docker compose up --detach web
# On the same machine, with TELEGRAM_BOT_TOKEN=... in telegram.env:
#   docker compose up --detach telegram
# And every day, for example from cron:
#   docker compose run --rm backup
# Docker also restarts a node that was removed from the cluster. End it with: docker compose rm --stop node

${project}x-homeroom: &homeroom
  build: .
  image: $prefix
  network_mode: host # the addresses in cluster.toml are those of the machines
  restart: unless-stopped # also after a reboot
  logging: # by default, Docker's logs grow until the disk is full
    driver: json-file
    options:
      max-size: 20m
      max-file: "5"
  env_file:
    - &proxy
      path: proxy.env # https_proxy=...
      required: false
  volumes:
    - ./:$folder:ro
    - data:$data
    - cache:/var/cache/homeroom
    - bot:/var/lib/homeroom-bot
    - backups:/var/lib/homeroom-backups

services:
  node:
    <<: *homeroom
    # Compose expands this for every service, also on machines without a node.
    command: homeroom-node --config $folder/cluster.toml --node $${NODE:-NODE-is-missing-in-.env}
    stop_grace_period: 15s
$tutors
  web:
    <<: *homeroom
    command: sh -c 'exec homeroom-bot web --config $folder/cluster.toml --state /var/lib/homeroom-bot $$$$WEB_OPTIONS'
    env_file:
      - *proxy
      - path: web.env # HOMEROOM_WEB_URL=https://..., and further options in WEB_OPTIONS=...
        required: false
    ulimits:
      nofile: 65536 # each open page has a connection
  telegram:
    <<: *homeroom
    command: homeroom-bot telegram --config $folder/cluster.toml --state /var/lib/homeroom-bot
    env_file:
      - *proxy
      - path: telegram.env # TELEGRAM_BOT_TOKEN=...
        required: false
      - path: web.env # invitations and sign-in links also show the web chat's address
        required: false
  backup:
    <<: *homeroom
    command: lmsctl --config $folder/cluster.toml backup --incremental --keep 14 /var/lib/homeroom-backups
    restart: "no"
    profiles: [backup] # only on request

volumes:
  data:
  cache:
  bot:
  backups:
