import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { connect } from "#sdk";
import { startInProcess } from "../../server/src/in-process.ts";
import { operationBounds } from "../../server/src/operations/bounds.ts";
import type { RunningServer } from "../../server/src/server.ts";
import { freePorts } from "../free-ports.ts";

let dir: string;
let server: RunningServer;
let endpoint: string;

const TOKEN = "0123456789".repeat(4);

const connectWith = (token: string) => connect(endpoint, { token, onStateChange: () => undefined });

beforeEach(async () => {
  // Without the periodic check, only the change itself can end a stream.
  vi.spyOn(operationBounds, "authPollMs", "get").mockReturnValue(3_600_000);
  dir = mkdtempSync(join(tmpdir(), "quorate-credentials-"));
  const [client, peer, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  endpoint = client;
  const listening = { "client-listen": client, "peer-listen": peer, "http-listen": http };
  const options = { name: "n1", "data-dir": dir, "initial-cluster": `n1=${peer}`, ...listening };
  server = await startInProcess(options, (error) => expect.unreachable(String(error)));
});

afterEach(async () => {
  await server.stop();
  vi.restoreAllMocks();
  rmSync(dir, { recursive: true });
});

it("a session that was opened before its token existed is not denied once authentication is on", async () => {
  await using early = await connectWith(TOKEN);
  await early.put("/key", "before");
  await early.auth.enable("root", { token: TOKEN });
  await expect(early.put("/key", "after")).resolves.toBeDefined();
});

it("a session makes no call after its token was deleted", async () => {
  await using enabling = await connectWith(TOKEN);
  await enabling.auth.enable("root", { token: TOKEN });
  await using root = await connectWith(TOKEN);
  const { id, secret } = await root.auth.createToken("root");
  await using client = await connectWith(secret);
  await client.put("/key", "before");
  await root.auth.deleteToken(id);
  await expect(client.put("/key", "after", { timeoutMs: 1_000 })).rejects.toThrow();
  expect((await root.get("/key"))?.text()).toBe("before");
});
