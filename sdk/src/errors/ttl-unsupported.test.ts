import { expect, it } from "vitest";
import { op } from "../kv/op.ts";
import { txnRequest } from "../kv/request.ts";
import { errorOfCode } from "./wire-error.ts";

it("a node that ignores the TTL rejects the put, and the error says to finish the upgrade", () => {
  const [put] = txnRequest({ then: [op.put("/a", "", { ttlMs: 1_000 })] }, undefined, 0).then;
  const { leaseId } = put.operation.value;
  expect(leaseId).toBeLessThan(0n);
  expect(errorOfCode("LEASE_NOT_FOUND", `lease ${leaseId} does not exist`, 0)).toMatchObject({
    code: "INVALID_ARGUMENT",
    message: expect.stringContaining("finish the upgrade"),
  });
  expect(errorOfCode("LEASE_NOT_FOUND", "lease 7 does not exist", 0).code).toBe("LEASE_NOT_FOUND");
});
