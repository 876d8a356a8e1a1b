import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import type { LeasesResponse } from "#proto";
import { operationBounds } from "../../operations/bounds.ts";
import { type OperatedNode, Operations } from "../../operations/operations.ts";
import { TestMachine } from "../../state-machine/machine.test-support.ts";
import { addLeaseService } from "./lease-service.ts";
import { OpenSessions } from "./open-sessions.ts";

type Parts = Parameters<typeof addLeaseService>;
type List = (call: object, callback: (error: unknown, page: LeasesResponse) => void) => void;

it("lists a caller's own leases, however many leases of other users lie between them", async () => {
  const t = new TestMachine();
  const between = operationBounds.searchedLeasesMax + 1;
  for (let id = 1; id <= 3 * between; id += 1) t.lease();
  const refused = { kind: "error", code: "PERMISSION_DENIED", message: "not yours" } as const;
  const node = {
    machine: {
      historyId: "",
      leasesAfter: (id: number, max: number) => t.machine.leasesAfter(id, max),
      auth: { checkLease: (_user: string, id: number) => (id % between === 0 ? undefined : refused) },
    },
    read: (fresh: () => void) => fresh(),
    afterApply: (read: () => void) => read(),
  };
  let list: List | undefined;
  const server = {
    addService: (_: unknown, calls: { readonly leases: List }) => {
      list = calls.leases;
    },
  };
  const operations = new Operations({ ...node, onStop: () => undefined } as unknown as OperatedNode);
  addLeaseService(...([server, operations, new OpenSessions()] as unknown as Parts));
  const pageAfter = (after: bigint, limit: bigint) =>
    new Promise<unknown>((resolve) => {
      const call = { request: { after, limit }, metadata: new Metadata(), cancelled: false };
      list?.(call, (_error, { leases, more }) =>
        resolve([leases.map(({ leaseId }) => Number(leaseId)), more]),
      );
    });
  expect(await pageAfter(0n, 2n)).toEqual([[between, 2 * between], true]);
  expect(await pageAfter(BigInt(2 * between), 2n)).toEqual([[3 * between], false]);
});
