import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "#proto";
import { KV, PutRequestSchema } from "#proto/etcd";
import { sleep } from "../../eventually.ts";
import { TestProcess } from "../../test-process.ts";
import { zookeeperLoad } from "../drivers/zookeeper.ts";
import { GrpcClient } from "../load/grpc-client.ts";
import { sdkOf } from "../load/scenario.ts";
import type { SystemName } from "../systems/system.ts";
import type { GapMeter } from "./gap-meter.ts";

/** Writes continuously until it is disposed of. */
export interface Writer {
  readonly client: string;
  /**
   * Starts writing, and reports each acknowledged write to the meter. `dir` is where the driver prepared its
   * files.
   */
  readonly begin: (
    endpoints: readonly string[],
    meter: GapMeter,
    dir: string,
    sdk?: string,
  ) => Promise<AsyncDisposable>;
}

/** Timeout for a put through Quorate's SDK, which retries internally. */
const REQUEST_TIMEOUT_MS = 60_000;
/** Number of writers per etcd node, and their request timeout. Together they send a request every 25 ms. */
const ETCD_WRITERS = 8;
const ETCD_TIMEOUT_MS = 200;
/** Milliseconds until a failed write is retried. */
const RETRY_MS = 5;
/**
 * Number of ZooKeeper sessions. Each waits a random time of up to a second before reconnecting, so using
 * several shortens the time until the first one reconnects.
 */
const ZOOKEEPER_SESSIONS = 10;

/** The writer used for each system during a failover. Each models a client tuned for availability. */
export const writers: Readonly<Record<SystemName, Writer>> = {
  quorate: {
    client: "the SDK, one put after the other",
    begin: async (endpoints, meter, _dir, sdk) => {
      const client = await (await sdkOf({ sdk })).connect(endpoints, { connectTimeoutMs: 15_000 });
      const stop = repeat(async (i) => {
        await client.put("/bench/failover", String(i), { timeoutMs: REQUEST_TIMEOUT_MS });
        meter.acknowledged();
      });
      return {
        [Symbol.asyncDispose]: async () => {
          await stop();
          await client.close();
        },
      };
    },
  },
  etcd: {
    client: "grpc-js, eight at each node, each giving up after 200 ms",
    begin: async (endpoints, meter) => {
      const { put } = grpcServiceDefinition(KV);
      const key = Buffer.from("/bench/failover");
      const clients = endpoints.map((endpoint) => new GrpcClient(endpoint));
      const loops = clients.flatMap((client) =>
        Array.from({ length: ETCD_WRITERS }, () =>
          repeat(async (i) => {
            const request = create(PutRequestSchema, { key, value: Buffer.from(String(i)) });
            await client.call(put, request, ETCD_TIMEOUT_MS).then(
              () => meter.acknowledged(),
              () => sleep(RETRY_MS),
            );
          }),
        ),
      );
      return {
        [Symbol.asyncDispose]: async () => {
          await Promise.all(loops.map((stop) => stop()));
          for (const client of clients) client.close();
        },
      };
    },
  },
  zookeeper: {
    client: "its Java client, ten sessions",
    begin: async (endpoints, meter, dir) => {
      const command = zookeeperLoad(dir, endpoints.join(","), "failover", ZOOKEEPER_SESSIONS);
      const writer = new TestProcess(command, { stdout: "pipe", stderr: "inherit" });
      // Each line has the times of two consecutive acknowledgements.
      writer.lines().on("line", (line) => {
        const [before, now] = line.split(" ").map(Number);
        meter.acknowledged(now, before);
      });
      return writer;
    },
  },
};

/**
 * Repeats an action. Returns a function that stops this and waits for the last repetition; it rejects if any
 * failed.
 */
export function repeat(act: (i: number) => Promise<void>): () => Promise<void> {
  let stopped = false;
  const loop = async (): Promise<void> => {
    for (let i = 0; !stopped; i++) await act(i);
  };
  // An error is rethrown when the loop is stopped.
  const ended = loop().then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
  return async () => {
    stopped = true;
    const failure = await ended;
    if (failure !== undefined) throw failure.error;
  };
}
