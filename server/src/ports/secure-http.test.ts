import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { TLSSocket } from "node:tls";
import pino from "pino";
import { expect, it } from "vitest";
import { CertificateFiles } from "./certificate-files.ts";
import { between } from "./revoked.test-support.ts";
import { SecureHttp } from "./secure-http.ts";

it("never trusts a client certificate from a revoked CA, across repeated requests and connections", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-http-"));
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const chain = between.cay + between.signer;
  const paths = {
    cert: file("cay.crt", chain),
    key: file("cay.key", between.cayKey),
    ca: file("ca.crt", between.authority),
    crl: file("ca.crl", between.list),
  };
  const files = await CertificateFiles.open(paths, "--http-tls", "TLSv1.2", pino({ enabled: false }));
  const secure = new SecureHttp(files);
  const server = secure.createServer({}, ({ socket }, response) => {
    if (!(socket instanceof TLSSocket)) throw new Error("not secured");
    response.end(`${socket.authorized} ${secure.trusts(socket)} ${socket.isSessionReused()}`);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  // This agent resumes TLS sessions when possible.
  const agent = new Agent({ keepAlive: true, maxCachedSessions: 10 });
  const ask = (closes: boolean): Promise<string> =>
    new Promise((resolve, reject) => {
      const { port } = server.address() as AddressInfo;
      const headers = closes ? { connection: "close" } : {};
      const tls = { cert: chain, key: between.cayKey, rejectUnauthorized: false, agent, headers };
      request({ host: "127.0.0.1", port, ...tls }, (response) => text(response).then(resolve, reject))
        .on("error", reject)
        .end();
    });
  try {
    for (const closes of [false, false, true, false]) expect(await ask(closes)).toBe("true false false");
  } finally {
    agent.destroy();
    server.close();
    files.close();
    rmSync(folder, { recursive: true });
  }
});
