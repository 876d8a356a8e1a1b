import { Writable } from "node:stream";
import { Metadata } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { certificateNameOf } from "./credentials.ts";

/** Returns a connection whose client has a certificate with this name. */
function connection(name?: string) {
  return { authContext: vi.fn(() => (name ? { sslPeerCertificate: { subject: { CN: name } } } : {})) };
}

function callOn(session) {
  const stream = Object.assign(new Writable(), { session });
  return { metadata: new Metadata(), getAuthContext: session?.authContext, call: { stream } };
}

it("reads the certificate once for each connection, and keeps the connections apart", () => {
  const connections = [connection("alice"), connection(), connection("bob")];
  for (let round = 0; round < 2; round++) {
    expect(connections.map((each) => certificateNameOf(callOn(each)))).toEqual(["alice", undefined, "bob"]);
  }
  for (const { authContext } of connections) expect(authContext).toHaveBeenCalledOnce();
});

it("finds no name for a call that has closed", () => {
  expect(certificateNameOf(callOn(undefined))).toBeUndefined();
});
