import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { CertificateFiles } from "./certificate-files.ts";
import { ConnectionBounds } from "./connection-bounds.ts";
import { between, local } from "./revoked.test-support.ts";
import { SecurePort } from "./secure-port.ts";

const logger = pino({ enabled: false });

async function portTrusting(ca: string, crl: string): Promise<SecurePort> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-port-"));
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return content === "" ? "" : join(folder, name);
  };
  const paths = {
    cert: file("own.crt", local.cert),
    key: file("own.key", local.key),
    ca: file("ca.crt", ca),
    crl: file("ca.crl", crl),
  };
  const files = await CertificateFiles.open(paths, "--peer-tls", "TLSv1.2", logger);
  onTestFinished(() => {
    files.close();
    rmSync(folder, { recursive: true });
  });
  return new SecurePort("peer", files, new ConnectionBounds(logger), logger);
}

const cay = { cert: between.cay + between.signer, key: between.cayKey };

it.each([
  ["is valid", local, local.authority, "", "frames"],
  ["is revoked", local, local.authority, local.list, ""],
  ["is by another CA", local, between.authority, "", ""],
  ["is for another host", cay, between.authority, "", ""],
])(
  "sends frames to a peer only if its certificate is valid: one that %s",
  async (_, shown, ca, crl, sent) => {
    let received = "";
    const server = createServer({ cert: shown.cert, key: shown.key }, (socket) => {
      socket.on("error", () => undefined);
      socket.on("data", (bytes) => {
        received += bytes;
        socket.end();
      });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const port = await portTrusting(ca, crl);
    const accepted = once(server, "connection");
    const socket = port.dialling(`127.0.0.1:${(server.address() as AddressInfo).port}`).connect?.();
    socket?.on("error", () => undefined).resume();
    socket?.write("frames");
    await accepted;
    // The server closes only after the connection has ended.
    await once(server.close(), "close");
    expect(received).toBe(sent);
  },
);
