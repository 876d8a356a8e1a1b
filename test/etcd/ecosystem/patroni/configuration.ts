import { join } from "node:path";
import { postgresPrograms } from "../../../gate/postgres-programs.ts";

/** The cluster name, which Patroni uses in its key prefix. */
export const CLUSTER = "trial";
/** The TTL of the primary's lease in seconds: the minimum that Patroni allows. */
export const TTL_SECONDS = 20;
/** Seconds between Patroni's polls of the cluster, and its retry timeout for store requests. */
const LOOP_SECONDS = 5;
const PASSWORD = "trial-of-a-moment";

export interface MemberPorts {
  readonly postgres: number;
  readonly rest: number;
}

/** Environment for programs that connect to a member's PostgreSQL server. */
export const environment = {
  ...process.env,
  PGPASSWORD: PASSWORD,
  PGUSER: "postgres",
  PGDATABASE: "postgres",
};

/** Builds a member's configuration. `stores` are the etcd API endpoints. */
export function configurationOf(
  name: string,
  { postgres, rest }: MemberPorts,
  dir: string,
  stores: readonly string[],
): object {
  const address = { listen: `127.0.0.1:${postgres}`, connect_address: `127.0.0.1:${postgres}` };
  return {
    scope: CLUSTER,
    name,
    restapi: { listen: `127.0.0.1:${rest}`, connect_address: `127.0.0.1:${rest}` },
    etcd3: { hosts: stores },
    bootstrap: {
      dcs: {
        ttl: TTL_SECONDS,
        loop_wait: LOOP_SECONDS,
        retry_timeout: LOOP_SECONDS,
        // With asynchronous replication, a failover could lose writes regardless of the store.
        synchronous_mode: true,
        postgresql: { use_pg_rewind: true, parameters: { shared_buffers: "16MB", max_connections: 30 } },
      },
      initdb: [{ encoding: "UTF8" }, "data-checksums"],
    },
    postgresql: {
      ...address,
      data_dir: join(dir, "data"),
      bin_dir: postgresPrograms() ?? "",
      pgpass: join(dir, "pgpass"),
      parameters: { unix_socket_directories: dir },
      pg_hba: [
        "local all all scram-sha-256",
        "host all all 127.0.0.1/32 scram-sha-256",
        "host replication all 127.0.0.1/32 scram-sha-256",
      ],
      authentication: {
        superuser: { username: "postgres", password: PASSWORD },
        replication: { username: "replicator", password: PASSWORD },
        rewind: { username: "rewinder", password: PASSWORD },
      },
    },
  };
}
