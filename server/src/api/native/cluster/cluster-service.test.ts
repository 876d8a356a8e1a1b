import { expect, it, vi } from "vitest";
import { ClusterService } from "#proto";
import { RequestError } from "../../../operations/errors.ts";
import { addClusterService } from "./cluster-service.ts";

it("a node without a quorum fails the pings that request a confirmation, unless it may hold them", async () => {
  const noQuorum = new RequestError("NO_QUORUM", "no leader");
  const unused = {} as never;
  const quorum = { confirm: () => Promise.reject(noQuorum), waitForQuorum: vi.fn(async () => undefined) };
  const operations = { state: {}, cluster: {}, quorum } as never;
  const methods = addClusterService(
    { addService: () => undefined },
    unused,
    operations,
    unused,
    unused,
    unused,
    () => 7,
  );
  const client = { isGone: false };
  const ping = (confirm: boolean, holdMs?: number) =>
    new Map(methods).get(ClusterService.method.ping)?.({ request: { confirm, holdMs }, client } as never);
  expect(await ping(false)).toMatchObject({ clients: 7n });
  expect(await ping(true)?.catch((error: unknown) => error)).toBe(noQuorum);
  expect(await ping(true, 2_000)).toMatchObject({ clients: 7n });
  expect(quorum.waitForQuorum.mock.calls).toEqual([[2_000, client]]);
});
