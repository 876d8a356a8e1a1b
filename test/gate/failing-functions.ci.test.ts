import { once } from "node:events";
import { Agent, createServer, get } from "node:http";
import { text } from "node:stream/consumers";
import { Pool } from "pg";
import { expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { startCluster } from "#testing";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { eventually } from "../eventually.ts";
import { Postgres } from "./postgres.ts";
import { postgresPrograms } from "./postgres-programs.ts";

// A function that threw keeps its fence for a while, and so does every callback of a socket that it opened.
// Code that only awaits such a socket's results must not inherit that fence.

const [CALLERS, ROUNDS, CONNECTIONS, LOCKS] = [8, 12, 3, 4];
const ROUTES = ["declined", "accepted", "declined", "unlocked", "invalid", "transaction"];

/** A service whose lock functions mostly throw. It records the outcome of each write outside them. */
class Shop {
  readonly written: Record<string, number> = {};
  readonly refused: string[] = [];
  readonly #quorate: Quorate;
  readonly #pool: Pool;

  constructor(quorate: Quorate, pool: Pool) {
    this.#quorate = quorate;
    this.#pool = pool;
  }

  async write(place: string): Promise<void> {
    try {
      await this.#quorate.put(`/written/${place}`, "");
      this.written[place] = (this.written[place] ?? 0) + 1;
    } catch (error) {
      this.refused.push(`${place}: ${error}`);
    }
  }

  async queryAndWrite(place: string): Promise<void> {
    await this.#pool.query("SELECT");
    await this.write(place);
  }

  /** Returns the body of the response. */
  async handle(route: string, id: number): Promise<string> {
    await this.write("start");
    if (route === "unlocked") await this.queryAndWrite("query");
    else if (route === "transaction") await this.#transaction();
    else return await this.#order(route, id);
    return "done";
  }

  async #order(route: string, id: number): Promise<string> {
    try {
      await this.#quorate.withLock(`/locks/${id % LOCKS}`, async () => {
        await this.#pool.query(route === "invalid" ? "SELECT 1 / 0" : "SELECT");
        await this.#quorate.put(`/orders/${id}`, route);
        if (route === "declined") throw new Error("out of stock");
      });
      return "done";
    } catch (error) {
      await this.write("catch");
      return error.message;
    } finally {
      await this.queryAndWrite("finally");
    }
  }

  async #transaction(): Promise<void> {
    const client = await this.#pool.connect();
    try {
      await this.write("connect");
      await client.query("BEGIN");
      await this.write("transaction");
      await client.query("COMMIT");
    } finally {
      client.release();
    }
  }
}

const programs = postgresPrograms();

it.runIf(programs !== undefined)(
  "functions that throw after using a PostgreSQL pool cause no refusal of writes outside them",
  async () => {
    await using postgres = await Postgres.start(programs ?? "");
    await using cluster = await startCluster();
    await using quorate = await connect(cluster.endpoints, longClientTimeouts);
    const pool = new Pool({ ...postgres.settings, max: CONNECTIONS, idleTimeoutMillis: 0 });
    await using _ending = { [Symbol.asyncDispose]: () => pool.end() };
    const shop = new Shop(quorate, pool);

    // These functions open all of the pool's connections, and the client's stream of watches.
    await Promise.all(
      Array.from({ length: CONNECTIONS }, (_, index) => {
        const opening = quorate.withLock(`/locks/${index}`, async () => {
          const client = await pool.connect();
          await eventually(() => pool.totalCount === CONNECTIONS, "a full pool");
          client.release();
          await using locks = quorate.watch("/locks", { recursive: true, initial: true });
          await locks.next();
          throw new Error("out of stock");
        });
        return expect(opening).rejects.toThrow("out of stock");
      }),
    );

    await using orders = await quorate.cache("/orders");
    orders.onChange(({ changes }) => {
      for (const _ of changes) void shop.write("listener").then(() => shop.queryAndWrite("listener-query"));
    });
    await using watch = quorate.watch("/orders", { recursive: true, initial: true });
    const watching = (async () => {
      for await (const _ of watch) await shop.queryAndWrite("watch");
    })();

    await using server = createServer(async (request, response) => {
      const [, route, id] = request.url.split("/");
      response.end(await shop.handle(route, Number(id)).catch(String));
    });
    let sockets = 0;
    server.keepAliveTimeout = 0;
    server.on("connection", () => sockets++).listen(0, "127.0.0.1");
    await once(server, "listening");
    const agent = new Agent({ keepAlive: true, maxSockets: CALLERS });
    using _closing = { [Symbol.dispose]: () => agent.destroy() };

    const responses = await Promise.all(
      Array.from({ length: CALLERS }, async (_, caller) => {
        const bodies: string[] = [];
        for (let step = 0; step < ROUNDS * ROUTES.length; step++) {
          const route = ROUTES[(caller + step) % ROUTES.length];
          const path = `/${route}/${step * CALLERS + caller}`;
          const request = get({ host: "127.0.0.1", port: server.address().port, path, agent });
          const [response] = await once(request, "response");
          bodies.push(`${route}: ${await text(response)}`);
        }
        return bodies;
      }),
    );

    const each = CALLERS * ROUNDS;
    const hasSeenAll = (place: string) => shop.written[place] === 3 * each;
    await eventually(
      () => shop.refused.length > 0 || ["listener-query", "watch"].every(hasSeenAll),
      () => `the listeners' writes, after ${JSON.stringify(shop.written)}`,
    );
    await watch.return();
    await watching;
    expect(shop.refused).toEqual([]);
    expect(new Set(responses.flat())).toEqual(
      new Set([
        "accepted: done",
        "declined: out of stock",
        "invalid: division by zero",
        "transaction: done",
        "unlocked: done",
      ]),
    );
    expect(shop.written).toEqual({
      start: 6 * each,
      query: each,
      connect: each,
      transaction: each,
      catch: 3 * each,
      finally: 4 * each,
      listener: 3 * each,
      "listener-query": 3 * each,
      watch: 3 * each,
    });
    expect(sockets).toBeLessThanOrEqual(CALLERS);
  },
);
