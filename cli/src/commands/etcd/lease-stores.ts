import type { Quorate } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";
import { nameOfBytes } from "../keys/foreign-names.ts";
import { COPY_LEASE_TTL_MS, type LeaseStore } from "./copy-lease.ts";
import type { EtcdClient } from "./etcd-client.ts";
import { single } from "./key-range.ts";
import { withRetry } from "./retry.ts";

/** Returns a LeaseStore backed by the Quorate cluster. */
export function clusterLeases(client: Quorate, markerKey: Buffer): LeaseStore {
  const isLeaseNotFound = (error: unknown): boolean => hasCode(error, "LEASE_NOT_FOUND");
  return {
    isLeaseNotFound,
    async grant() {
      const lease = await withRetry(() => client.lease(COPY_LEASE_TTL_MS));
      // The SDK renews the lease until it is revoked or the client is closed.
      return { id: BigInt(lease.id), isLost: () => lease.signal.aborted, stop: () => undefined };
    },
    async revoke(id) {
      await withRetry(() => client.revokeLease(Number(id))).catch((error: unknown) => {
        if (!isLeaseNotFound(error)) throw error;
      });
    },
    marked: async () => BigInt((await withRetry(() => client.get(nameOfBytes(markerKey))))?.lease ?? 0),
  };
}

/** Returns a LeaseStore backed by etcd. */
export function etcdLeases(etcd: EtcdClient, markerKey: Buffer): LeaseStore {
  const isLeaseNotFound = (error: unknown): boolean => /requested lease not found/.test(String(error));
  return {
    isLeaseNotFound,
    async grant() {
      const id = await etcd.grantLease(COPY_LEASE_TTL_MS / 1_000);
      // Ignore a failed keepalive: another follows, and the next write detects an expired lease.
      const renew = (): void => void etcd.keepAlive(id).catch(() => undefined);
      const timer = setInterval(renew, COPY_LEASE_TTL_MS / 5);
      return { id, isLost: () => false, stop: () => clearInterval(timer) };
    },
    async revoke(id) {
      await etcd.revokeLease(id).catch((error: unknown) => {
        if (!isLeaseNotFound(error)) throw error;
      });
    },
    marked: async () => (await etcd.entryOf(single(markerKey)))?.lease ?? 0n,
  };
}
