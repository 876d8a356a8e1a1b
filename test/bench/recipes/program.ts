import { Server, ServerCredentials } from "@grpc/grpc-js";
import { connect, QuorateError } from "@quorate/sdk";
import { machineMs } from "./clock.js";
import { answerDefinition } from "./greeting.js";

// An application that uses recipes, run as a separate process so that a trial can kill it. Its arguments
// select the task. It reports JSON lines on stdout, and shuts down cleanly when stdin closes.

/** The task that a program performs. */
export type Part =
  | { readonly kind: "contend"; readonly contenders: number; readonly key: string }
  | { readonly kind: "register"; readonly clients: number; readonly each: number; readonly service: string }
  | { readonly kind: "greet"; readonly service: string };

/** One lock acquisition, as seen by the holder. */
export interface Grant {
  readonly token: number;
  readonly grantedMs: number;
  readonly releasingMs: number;
}

const SESSION_TTL_MS = 5_000;
/** Far longer than a normal wait for the lock, so a timeout indicates a bug. */
const LOCK_TIMEOUT_MS = 60_000;

const [endpoints = "", given = ""] = process.argv.slice(2);
const part: Part = JSON.parse(given);
const tell = (what: unknown): void => void process.stdout.write(`${JSON.stringify(what)}\n`);
let isOver = false;
const over = new Promise<void>((resolve) => {
  process.stdin.resume().once("end", () => {
    isOver = true;
    resolve();
  });
});

const times = <Result>(count: number, work: (index: number) => Promise<Result>): Promise<Result[]> =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));

async function contend(key: string): Promise<void> {
  await using client = await connect(endpoints, { sessionTtlMs: SESSION_TTL_MS, connectTimeoutMs: 30_000 });
  while (!isOver) {
    try {
      const lock = await client.lock(key, { timeoutMs: LOCK_TIMEOUT_MS });
      const grantedMs = machineMs();
      // The fenced put fails if the lock was already lost, in which case no grant is reported.
      await client.put(`${key}-written`, String(lock.token), { fence: lock });
      const releasingMs = machineMs();
      await lock.release();
      tell({ token: lock.token, grantedMs, releasingMs } satisfies Grant);
    } catch (error) {
      tell({ failed: error instanceof QuorateError ? error.code : String(error) });
    }
  }
}

async function register(service: string, each: number): Promise<void> {
  const client = await connect(endpoints, { sessionTtlMs: SESSION_TTL_MS, connectTimeoutMs: 30_000 });
  await times(each, () => client.register(service, "127.0.0.1:1"));
}

async function greet(service: string): Promise<void> {
  const server = new Server();
  server.addService(answerDefinition, {
    greet: (_call: unknown, done: (error: null, answer: Buffer) => void) => done(null, Buffer.from("hello")),
  });
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    ),
  );
  const client = await connect(endpoints, { sessionTtlMs: SESSION_TTL_MS });
  await client.register(service, `127.0.0.1:${port}`);
}

switch (part.kind) {
  case "contend":
    tell("ready");
    await times(part.contenders, () => contend(part.key));
    break;
  case "register":
    await times(part.clients, () => register(part.service, part.each));
    tell("ready");
    await over;
    break;
  case "greet":
    await greet(part.service);
    tell("ready");
    await over;
}
process.exit(0);
