import { status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { DifferentUsers } from "../../operations/auth/callers.ts";
import { RequestError } from "../../operations/errors.ts";
import { etcdErrorOf } from "./errors.ts";

it("etcd's clients are asked to log in again only where a new token can help", () => {
  expect(etcdErrorOf(new RequestError("UNAUTHENTICATED", "expired"))).toMatchObject({
    code: status.UNAUTHENTICATED,
    message: "etcdserver: invalid auth token",
  });
  expect(etcdErrorOf(new DifferentUsers("ann", "bob"))).toMatchObject({
    code: status.PERMISSION_DENIED,
    message: expect.stringContaining("the token belongs to ann, and the certificate to bob"),
  });
});
