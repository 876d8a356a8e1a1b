# Adds TLS and authentication to compose.yaml, with the folders that `quorate init` writes to ./private, and keeps the scheduled backups
# there too. "A secure cluster" in deploy/README.md has the commands. The variables of compose.yaml override the nodes' quorate.yaml.
x-secure: &secure
  QUORATE_CONFIG: /etc/quorate/quorate.yaml
  QUORATE_INSECURE: "false"
  QUORATE_BACKUP_DIR: /backups
  # For `docker compose exec q1 quorate status`.
  QUORATE_TLS: "on"
  QUORATE_TLS_CA: /etc/quorate/client-ca.pem

# A missing folder is an error, which leaves a running container as it is.
x-folder: &folder { type: bind, target: /etc/quorate, read_only: true, bind: { create_host_path: false } }

services:
  q1:
    environment: *secure
    volumes: [{ <<: *folder, source: ./private/cluster/q1 }, "./private/backups:/backups"]
  q2:
    environment: *secure
    volumes: [{ <<: *folder, source: ./private/cluster/q2 }, "./private/backups:/backups"]
  q3:
    environment: *secure
    volumes: [{ <<: *folder, source: ./private/cluster/q3 }, "./private/backups:/backups"]
  quorate:
    environment:
      QUORATE_CONTEXTS: /private/cluster/admin/contexts.json
      QUORATE_TLS: "on"
    working_dir: /private
    volumes: ["./private:/private"]
