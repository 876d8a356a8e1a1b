import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { TestProcess } from "../test-process.ts";
import { deployed } from "./program.ts";

/**
 * Runs the image's health check for a node with the given command line and environment, and returns its exit
 * code.
 */
async function healthcheck(
  commandLine: readonly string[],
  httpListen: string,
  timeout?: number,
): Promise<number | null> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-health-"));
  try {
    const file = join(folder, "cmdline");
    writeFileSync(file, commandLine.map((word) => `${word}\0`).join(""));
    const env = { ...process.env, QUORATE_HTTP_LISTEN: httpListen };
    const check = new TestProcess([deployed("container/healthcheck"), file], {
      env,
      timeout,
      stdout: "ignore",
      stderr: "ignore",
    });
    return (await check.ended).code;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

it("the health check probes liveness at the node's configured address", async () => {
  let status = 200;
  const server = createServer((request, response) => {
    response.writeHead(request.url === "/livez" ? status : 404).end();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const here = `0.0.0.0:${(server.address() as AddressInfo).port}`;
  // Nothing listens on port 1.
  const nowhere = "127.0.0.1:1";
  const node = ["/sbin/docker-init", "--", "quorate", "server"];
  try {
    expect(await healthcheck(node, here)).toBe(0);
    expect(await healthcheck(node, nowhere)).not.toBe(0);
    expect(await healthcheck([...node, "--http-listen", here], nowhere)).toBe(0);
    expect(await healthcheck([...node, `--http-listen=${here}`], nowhere)).toBe(0);
    expect(await healthcheck([...node, "--http-listen", nowhere], here)).not.toBe(0);
    status = 500;
    expect(await healthcheck(node, here)).not.toBe(0);
  } finally {
    server.close();
  }
});

it("the health check passes on a port with TLS, unless the node hangs", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-health-tls-"));
  try {
    expect(await cli(["cert", "init", "--dir", folder])).toMatchObject({ code: 0 });
    expect(await cli(["cert", "node", "n1", "--dir", folder])).toMatchObject({ code: 0 });
    const [cert = "", key = ""] = ["crt", "key"].map((ending) => join(folder, `n1.${ending}`));
    const server = createSecureServer({ cert: readFileSync(cert), key: readFileSync(key) });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const here = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      expect(await healthcheck(["quorate", "server"], here)).toBe(0);
      // A node that hangs accepts the connection, but does not close it.
      server.removeAllListeners("connection");
      server.on("connection", (socket) => socket.resume());
      expect(await healthcheck(["quorate", "server"], here, 1_000)).toBeNull();
    } finally {
      server.close();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});
