# Adds the etcd API, for clients on this machine:
#   touch .env && { grep -q ^COMPOSE_FILE= .env || echo COMPOSE_FILE=compose.yaml >>.env; }
#   sed -i.bak '/^COMPOSE_FILE=/s#$#:deploy/container/compose.etcd.yaml#' .env && rm .env.bak
#   docker compose up --build --detach
#   etcdctl --endpoints 127.0.0.1:7403,127.0.0.1:7413,127.0.0.1:7423 member list
# For a running cluster, use the loop under "Upgrading containers" in deploy/README.md instead of `up`.
# For clients in other containers, advertise q1:7403, q2:7403 and q3:7403 instead.
services:
  q1:
    environment:
      QUORATE_ETCD_LISTEN: 0.0.0.0:7403
      QUORATE_ETCD_ADVERTISE: 127.0.0.1:7403
    ports: ["127.0.0.1:7403:7403"]
  q2:
    environment:
      QUORATE_ETCD_LISTEN: 0.0.0.0:7403
      QUORATE_ETCD_ADVERTISE: 127.0.0.1:7413
    ports: ["127.0.0.1:7413:7403"]
  q3:
    environment:
      QUORATE_ETCD_LISTEN: 0.0.0.0:7403
      QUORATE_ETCD_ADVERTISE: 127.0.0.1:7423
    ports: ["127.0.0.1:7423:7403"]
