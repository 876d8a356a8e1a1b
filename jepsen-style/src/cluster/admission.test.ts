import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { admit } from "./admission.ts";

test.each(["native", "etcd"])(
  "a run names a %s endpoint that closes connections, and waits for it",
  async (api) => {
    const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const access = {
      endpoints: { native: [], etcd: [], [api]: [endpoint] },
      credentials: {},
      tlsVariables: [],
    };
    const stop = new AbortController();
    const lines: string[] = [];
    const report = (line: string) => {
      lines.push(line);
      stop.abort();
    };
    const admitted = admit(access, { reads: true, timeoutMs: Number.POSITIVE_INFINITY }, report, stop.signal);
    await expect(admitted).rejects.toMatchObject({ name: "AbortError" });
    expect(lines).toEqual([expect.stringContaining(endpoint)]);
  },
);
