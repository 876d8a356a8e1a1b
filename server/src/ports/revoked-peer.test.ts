import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer, type TLSSocket } from "node:tls";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { RevocationLists } from "./revocation-lists.ts";
import { between, one } from "./revoked.test-support.ts";
import { revokedCertificateOf } from "./revoked-peer.ts";

const [root, signer] = [between.authority, between.signer].map((pem) => new X509Certificate(pem));

describe.each(["accepted", "dialled"])("a connection that was %s", (side) => {
  /** Returns one end of a connection whose other end sent its certificate and an intermediate CA. */
  async function connected(): Promise<TLSSocket> {
    const cert = between.cay + between.signer;
    const tls = { cert, key: between.cayKey, ca: between.authority, rejectUnauthorized: false };
    const server = createServer({ ...tls, requestCert: true });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const dialled = connect({ ...tls, host: "127.0.0.1", port: (server.address() as AddressInfo).port });
    const [[accepted]] = await Promise.all([
      once(server, "secureConnection"),
      once(dialled, "secureConnect"),
    ]);
    onTestFinished(() => {
      for (const socket of [accepted, dialled]) socket.destroy();
      server.close();
    });
    return side === "accepted" ? accepted : dialled;
  }

  it("is checked without the call that leaks, if a configured CA signed its certificate", async () => {
    const socket = await connected();
    const leaking = vi.spyOn(socket, "getPeerX509Certificate");
    expect(revokedCertificateOf(socket, new RevocationLists(one.list, [root, signer]))).toBeUndefined();
    const revoked = revokedCertificateOf(socket, new RevocationLists(between.list, [root, signer]));
    expect(revoked?.subject).toBe("CN=cay");
    expect(leaking).not.toHaveBeenCalled();
  });

  it("is rejected once an intermediate CA that only the other side has is revoked", async () => {
    const socket = await connected();
    expect(revokedCertificateOf(socket, new RevocationLists(one.list, [root]))).toBeUndefined();
    expect(revokedCertificateOf(socket, new RevocationLists(between.list, [root]))?.subject).toBe("CN=cay");
  });

  it("is rejected if its intermediate CA is revoked and removed from the CA file at once", async () => {
    const socket = await connected();
    expect(revokedCertificateOf(socket, new RevocationLists(one.list, [root, signer]))).toBeUndefined();
    expect(revokedCertificateOf(socket, new RevocationLists(between.list, [root]))?.subject).toBe("CN=cay");
  });
});
