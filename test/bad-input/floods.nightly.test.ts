import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { ServerRun } from "../cluster/server-run.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";

/** The node's open file limit, which is below the number of connections in the flood. */
const FILES_MAX = 500;
const CONNECTIONS = 800;
/** Timeout of a call. On a busy machine the flood takes most of the CPU. */
const SERVED_MS = 60_000;

const begin = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0", "latin1");
/** An endless request header: a HEADERS frame followed by CONTINUATION frames. */
const headers = Buffer.from("\0\0\x01\x01\0\0\0\0\x01\x82", "latin1");
const moreHeaders = Buffer.from("\0\0\x01\x09\0\0\0\0\x01\x84", "latin1");

/** Floods a port with connections until disposed of, and reopens each one that closes. */
class Flood implements Disposable {
  /** Number of connections that the node closed. */
  refused = 0;
  readonly #sockets = new Set<Socket>();
  readonly #port: number;
  readonly #speaks: boolean;
  readonly #talk: NodeJS.Timeout;
  #isOver = false;

  constructor(port: number, speaks: boolean) {
    this.#port = port;
    this.#speaks = speaks;
    for (let i = 0; i < CONNECTIONS; i += 1) this.#open();
    this.#talk = setInterval(() => {
      if (speaks) for (const socket of this.#sockets) socket.write(moreHeaders);
    }, 500);
  }

  #open(): void {
    const socket = connect(this.#port, "127.0.0.1");
    this.#sockets.add(socket);
    socket.on("error", () => undefined);
    socket.on("connect", () => {
      if (this.#speaks) socket.write(Buffer.concat([begin, headers]));
    });
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (this.#isOver) return;
      this.refused += 1;
      setTimeout(() => {
        if (!this.#isOver) this.#open();
      }, 100);
    });
    socket.resume();
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    clearInterval(this.#talk);
    for (const socket of this.#sockets) socket.destroy();
  }
}

describe.each(["without", "with"])("a node %s TLS under a connection flood", (tls) => {
  let certificates: CertificateFolder | undefined;
  let cluster: LocalCluster;
  let server: ServerRun;
  let client: Quorate;

  beforeAll(async () => {
    if (tls === "with") certificates = await CertificateFolder.make(["n1"], ["shop"]);
    cluster = await LocalCluster.start({
      nodes: 1,
      ...(certificates && { flags: certificates.flagsOf("n1"), tls: certificates.clientTls("shop") }),
      defaultTimeouts: true,
    });
    await cluster.shutDown(0);
    server = new ServerRun(cluster.flags(0), { limit: `-n ${FILES_MAX}` });
    client = await cluster.connect();
  });

  afterAll(async () => {
    await client.close();
    await server[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
    certificates?.[Symbol.dispose]();
  });

  it.each(["clientPort", "peerPort", "httpPort"] as const)(
    "keeps serving during a connection flood on its %s",
    async (port) => {
      for (const speaks of [false, true]) {
        using flood = new Flood(cluster.node(0)[port], speaks);
        await eventually(async () => flood.refused > 0, "connections to be refused");
        // Write enough that the log must open new segment files.
        for (let i = 0; i < 20; i += 1)
          await client.put("/large", "x".repeat(1_000_000), { timeoutMs: SERVED_MS });
        expect((await client.get("/large", { timeoutMs: SERVED_MS }))?.value.length).toBe(1_000_000);
      }
      // The node refuses connections until it notices that the flood's connections have closed.
      const metrics = async (): Promise<string> =>
        await (await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`)).text();
      await eventuallyPasses(async () =>
        expect(await metrics()).toMatch(/quorate_connections_refused_total\{port="\w+"\} [1-9]/),
      );
    },
  );
});
