import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Dialling, type Lookup, plainDialling } from "./dialling.ts";
import { addDiscoveryService } from "./enrollment-calls.ts";
import { confirmedIp } from "./remembered-ip.ts";

const ips = ["127.0.0.1", "127.0.0.2"];
const resolving =
  (lookup: Lookup): Dialling =>
  (address) => ({ ...plainDialling(address), lookup });
const failing = (code: string) => () => Promise.reject(Object.assign(new Error(), { code }));

it.each([
  ["has a stale record", async () => ["127.0.0.2"], "127.0.0.1"],
  ["is down", failing("EAI_AGAIN"), "127.0.0.1"],
  ["names an address that the peer never had", async () => ["127.0.0.3"], undefined],
  ["does not know the peer", failing("ENOTFOUND"), undefined],
])("without a scope, decides on a remembered address when DNS %s", async (_, lookup, expected) => {
  expect(await confirmedIp("n2.test:1", ips, "", resolving(lookup))).toBe(expected);
});

it("without a scope, uses a remembered address when DNS hangs", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const hanging = resolving(() => new Promise(() => undefined));
  const confirmed = confirmedIp("n2.test:1", ips, "", hanging);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await confirmed).toBe("127.0.0.1");
});

it("with a scope, uses a remembered address only if the node there has that scope, whatever DNS says", async () => {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  addDiscoveryService(server, () => ({ scope: "production" }));
  const port = await promisify(server.bindAsync.bind(server))(
    "127.0.0.1:0",
    ServerCredentials.createInsecure(),
  );
  const confirm = (scope: string, lookup: Lookup) =>
    confirmedIp(`n2.test:${port}`, ips, scope, resolving(lookup));
  expect(await confirm("production", failing("ENOTFOUND"))).toBe("127.0.0.1");
  expect(await confirm("drill", failing("EAI_AGAIN"))).toBeUndefined();
});
