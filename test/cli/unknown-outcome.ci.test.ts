import { expect, it } from "vitest";
import { TcpProxy } from "#testing/network";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { withGrowingTimeout } from "../eventually.ts";
import { cli } from "./cli-run.ts";

/** Forwards connections to a node. Once a client has sent `last`, requests arrive but responses are lost. */
async function silencingProxy(port: number, last: string): Promise<TcpProxy> {
  const proxy = await TcpProxy.open(port);
  let silent = false;
  proxy.disturb({
    alter(bytes, { direction }) {
      if (direction === "inbound") return silent ? Buffer.alloc(0) : bytes;
      silent ||= bytes.includes(last);
      return bytes;
    },
  });
  return proxy;
}

it("exits 4 when a write was sent but its outcome is unknown", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await withGrowingTimeout(async (ms) => {
    using proxy = await silencingProxy(cluster.node(0).clientPort, "/left/open");
    const { code, stdout, stderr } = await cli(["put", "/left/open", "1", "--timeout", `${ms}ms`], {
      endpoints: [proxy.address],
    });
    expect({ code, stdout }).toEqual({ code: 4, stdout: "" });
    expect(stderr).toMatch(/^quorate: [^\n]*may or may not have been made[^\n]*\n$/);
  });
  // The write was applied, so reporting a failure would have been wrong.
  expect((await cli(["get", "/left/open"], cluster)).stdout).toBe("1");
});
