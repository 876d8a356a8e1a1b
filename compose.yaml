# Three nodes that are reachable only from this machine. They require no authentication until `quorate auth enable`. From the host:
#   quorate --endpoints 127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420 status
# From a container in the network `quorate_default`: quorate --endpoints q1:7400,q2:7400,q3:7400 status
# In deploy/container, compose.secure.yaml adds TLS and authentication, and compose.etcd.yaml the etcd API.
name: quorate

x-node: &node
  image: quorate
  # Also restarts after a reboot. A node whose member was removed waits to be added again: stop it with `docker compose stop`.
  restart: unless-stopped
  # Reaps the orphaned processes of `docker compose exec`.
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # A graceful shutdown responds to pending requests and writes the state to disk, which takes much less time than this.
  stop_grace_period: 10s

x-client: &client
  QUORATE_ENDPOINTS: q1:7400,q2:7400,q3:7400
  QUORATE_TLS: "off"

x-environment: &environment # For `docker compose exec q1 quorate status`.
  <<: *client
  QUORATE_INITIAL_CLUSTER: q1=q1:7401,q2=q2:7401,q3=q3:7401
  QUORATE_CLUSTER_TOKEN: quorate-compose
  # Once the cluster has formed, put QUORATE_INITIAL_CLUSTER_STATE=existing in .env: empty volumes then wait instead of forming a new cluster.
  QUORATE_INITIAL_CLUSTER_STATE: ${QUORATE_INITIAL_CLUSTER_STATE:-new}
  # A node that has lost its volume rejoins by itself.
  QUORATE_AUTO_REPLACE: "on"
  # No TLS and no authentication, so keep the ports below on 127.0.0.1.
  QUORATE_INSECURE: "true"

services:
  q1:
    <<: *node
    # The other services use this image. Concurrent builds of one tag can fail.
    build: .
    hostname: q1
    environment:
      <<: *environment
      QUORATE_NAME: q1
      QUORATE_CLIENT_ADVERTISE: 127.0.0.1:7400
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
    volumes: ["q1:/data"]
  q2:
    <<: *node
    pull_policy: never
    hostname: q2
    environment:
      <<: *environment
      QUORATE_NAME: q2
      QUORATE_CLIENT_ADVERTISE: 127.0.0.1:7410
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:7412:7402"]
    volumes: ["q2:/data"]
  q3:
    <<: *node
    pull_policy: never
    hostname: q3
    environment:
      <<: *environment
      QUORATE_NAME: q3
      QUORATE_CLIENT_ADVERTISE: 127.0.0.1:7420
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:7422:7402"]
    volumes: ["q3:/data"]
  # The command line, in a container of its own: `docker compose run --rm quorate status`. The profile keeps `up` from starting it.
  quorate:
    image: quorate
    pull_policy: never
    profiles: [commands]
    init: true
    environment:
      <<: *client
      # Passed on from your shell, if it is set.
      QUORATE_TOKEN:

volumes:
  q1:
  q2:
  q3:
