import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { steadyClock } from "../../test-support/steady-clock.js";
import { ChannelCache } from "./channel-cache.js";
import { breakerOptions } from "./circuit-breaker.js";
import { EndpointPool } from "./endpoint-pool.js";

steadyClock();

/** A gRPC server behind a proxy that holds back all data on the first connections. */
class Behind {
  swallowed = 0;
  readonly #grpc = new Server();
  readonly #sockets: Socket[] = [];
  readonly #held: Socket[] = [];
  readonly #front = createServer((socket) => this.#accept(socket));
  #port = 0;

  async start(swallowed: number): Promise<string> {
    this.swallowed = swallowed;
    this.#port = await new Promise((resolve, reject) => {
      this.#grpc.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) =>
        error === null ? resolve(port) : reject(error),
      );
    });
    this.#front.listen(0, "127.0.0.1");
    await once(this.#front, "listening");
    const bound = this.#front.address();
    return `127.0.0.1:${typeof bound === "object" && bound !== null ? bound.port : 0}`;
  }

  /** Delivers the data that was held back. */
  release(): void {
    for (const socket of this.#held.splice(0)) this.#pass(socket);
  }

  #accept(socket: Socket): void {
    this.#sockets.push(socket);
    socket.on("error", () => undefined);
    if (this.swallowed === 0) return this.#pass(socket);
    this.swallowed -= 1;
    this.#held.push(socket.pause());
  }

  #pass(socket: Socket): void {
    const behind = connect(this.#port, "127.0.0.1");
    behind.on("error", () => undefined);
    this.#sockets.push(behind);
    socket.pipe(behind).pipe(socket);
  }

  end(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#front.close();
    this.#grpc.forceShutdown();
  }
}

describe("a channel for unary calls", () => {
  const pool = new EndpointPool(["a:1"], breakerOptions, Math.random);
  let behind: Behind;
  let cache: ChannelCache;
  beforeEach(() => {
    behind = new Behind();
  });
  afterEach(() => {
    cache.close();
    behind.end();
  });

  it("redials a channel whose connection attempt has hung for too long", async () => {
    const endpoint = await behind.start(1);
    cache = new ChannelCache(pool, 100);
    await expect(cache.connected(endpoint, 200)).rejects.toMatchObject({ code: "UNAVAILABLE" });
    // The first connection would never be answered.
    const channel = await cache.connected(endpoint, 10_000);
    expect(await cache.connected(endpoint, 10_000)).toBe(channel);
  });

  it("connects directly, ignoring proxy environment variables", async () => {
    const proxy = new Behind();
    try {
      const url = `http://${await proxy.start(1)}`;
      for (const name of ["grpc_proxy", "https_proxy", "http_proxy"]) vi.stubEnv(name, url);
      for (const name of ["no_grpc_proxy", "no_proxy"]) vi.stubEnv(name, "");
      cache = new ChannelCache(pool, 1_000);
      await cache.connected(await behind.start(0), 10_000);
      expect(proxy.swallowed).toBe(1);
    } finally {
      vi.unstubAllEnvs();
      proxy.end();
    }
  });

  it("an abandoned dial fails all calls that wait for it", async () => {
    const endpoint = await behind.start(1);
    cache = new ChannelCache(pool, 100);
    const patient = cache.connected(endpoint, 60_000);
    await expect(cache.connected(endpoint, 200)).rejects.toMatchObject({ code: "UNAVAILABLE" });
    await expect(patient).rejects.toMatchObject({ code: "UNAVAILABLE" });
    await cache.connected(endpoint, 10_000);
  });

  it("a shared dial continues for other calls after one call times out", async () => {
    const endpoint = await behind.start(1);
    cache = new ChannelCache(pool, 60_000);
    const patient = cache.connected(endpoint, 10_000);
    await expect(cache.connected(endpoint, 50)).rejects.toMatchObject({ code: "UNAVAILABLE" });
    behind.release();
    expect(await patient).toBe(await cache.connected(endpoint, 10_000));
  });
});
