import { expect, it, vi } from "vitest";
import { Cancelled, LeaseNotFound, NoQuorum, OutcomeUnknown } from "../errors/quorate-error.js";
import { putWithTtl } from "./expiring-put.js";

// test/scenarios/expiring-keys.slow.test.ts covers the usual cases and faults against simulated servers.

function clientWith(overrides) {
  return {
    requestTimeoutMs: 60_000,
    grantLease: vi.fn(async (ttlMs) => ({ id: 7, ttlMs })),
    put: vi.fn(async (path) => ({ path, revision: 1, previous: undefined })),
    keepLeaseAlive: vi.fn(async () => 1_000),
    revokeLease: vi.fn(async () => undefined),
    ...overrides,
  };
}

it("gives up after its second lease has expired too, even without a timeout", async () => {
  const client = clientWith({ put: () => Promise.reject(new LeaseNotFound("expired")) });
  await expect(putWithTtl(client, "/a", "", 1_000, { timeoutMs: Infinity })).rejects.toMatchObject({
    code: "UNAVAILABLE",
    outcome: "did-not-happen",
  });
  expect(client.grantLease).toHaveBeenCalledTimes(2);
});

it("does not say that the put may have been applied if the leader changes during the grant", async () => {
  const cause = new OutcomeUnknown("the leader changed: the mutation may or may not have been applied");
  const client = clientWith({ grantLease: () => Promise.reject(new OutcomeUnknown("unknown", { cause })) });
  await expect(putWithTtl(client, "/a", "", 1_000, {})).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: "put: not applied, because its lease was not confirmed",
  });
});

it("does not renew the lease of a prompt put", async () => {
  const client = clientWith({});
  await putWithTtl(client, "/a", "", 3_600_000, {});
  expect(client.keepLeaseAlive).not.toHaveBeenCalled();
});

it("succeeds if the put was applied and the renewal fails", async () => {
  const client = clientWith({
    // Any put is slow for a TTL of 0.
    grantLease: async () => ({ id: 7, ttlMs: 0 }),
    keepLeaseAlive: vi.fn(() => Promise.reject(new NoQuorum("down"))),
  });
  expect(await putWithTtl(client, "/a", "", 1_000, {})).toMatchObject({ path: "/a", lease: 7 });
  expect(client.keepLeaseAlive).toHaveBeenCalledOnce();
});

it("revokes the lease of a put that was aborted before it was sent, without waiting for that", async () => {
  const controller = new AbortController();
  const client = clientWith({
    put: async () => {
      controller.abort();
      throw new Cancelled("aborted before it was sent");
    },
    revokeLease: vi.fn(() => new Promise(() => undefined)),
  });
  const put = putWithTtl(client, "/a", "", 1_000, { signal: controller.signal });
  await expect(put).rejects.toThrow("aborted before it was sent");
  expect(client.revokeLease).toHaveBeenCalledExactlyOnceWith(7);
});
