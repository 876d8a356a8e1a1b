# Adds TLS and authentication. First create the certificates, and the token of the first administrator:
#   quorate cert init
#   for node in q1 q2 q3; do quorate cert node $node --machine certs/$node; done
#   (umask 077; echo root-token >> certs/.gitignore; openssl rand -hex 32 | tee certs/q{1,2,3}/root-token > certs/root-token)
# The containers run as user 1000, which must be able to read these directories: run `chown -R 1000 certs/q?` if necessary. Then:
#   echo COMPOSE_FILE=compose.yaml:deploy/container/compose.secure.yaml >> .env      # so that no later command omits this file
#   docker compose up --build --detach
#   QUORATE_TOKEN=$(cat certs/root-token) docker compose exec --env QUORATE_TOKEN q1 quorate status
# To renew the certificates, repeat the `for` line with --force. The nodes reload them.
services:
  q1:
    environment: &secure
      QUORATE_INSECURE: "false"
      QUORATE_ROOT_TOKEN_FILE: /certs/root-token
      QUORATE_CLIENT_TLS_CERT: /certs/client-cert.pem
      QUORATE_CLIENT_TLS_KEY: /certs/client-key.pem
      QUORATE_PEER_TLS_CERT: /certs/peer-cert.pem
      QUORATE_PEER_TLS_KEY: /certs/peer-key.pem
      QUORATE_PEER_TLS_CA: /certs/peer-ca.pem
      QUORATE_PEER_TLS_CRL: /certs/peer-crl.pem
      # For a node that uses QUORATE_JOIN.
      QUORATE_JOIN_TLS_CA: /certs/client-ca.pem
      # For `docker compose exec q1 quorate status`.
      QUORATE_TLS: "on"
      QUORATE_TLS_CA: /certs/client-ca.pem
    volumes: ["./certs/q1:/certs:ro"]
  q2:
    environment: *secure
    volumes: ["./certs/q2:/certs:ro"]
  q3:
    environment: *secure
    volumes: ["./certs/q3:/certs:ro"]
