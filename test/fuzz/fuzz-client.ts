import { once } from "node:events";
import { connect as dial } from "node:net";
import { Client, credentials, Metadata, type StatusObject, status } from "@grpc/grpc-js";
import type { Input } from "./surfaces.ts";

/** A request without a response within this time is considered lost. */
const RESPONSE_TIMEOUT_MS = 20_000;

/** How long the client keeps a stream open after its last message. */
const STREAM_STAYS_MS = 5;

/** The response to an input. */
export interface Answer {
  /** The error code, or "ok". */
  readonly code: string;
  readonly details: string;
}

/** A client that sends arbitrary bytes to a node and reads the responses. */
export class FuzzClient implements Disposable {
  readonly #client: Client;
  readonly #endpoint: string;

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
    this.#client = new Client(endpoint, credentials.createInsecure(), {
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  /** Sends the input's raw messages as a unary or streaming call. */
  call({ path, messages, headers }: Input, isStream: boolean): Promise<Answer> {
    const metadata = new Metadata();
    for (const [name, value = ""] of Object.entries(headers)) metadata.set(name, value);
    const same = (bytes: Buffer): Buffer => bytes;
    const deadline = Date.now() + RESPONSE_TIMEOUT_MS;
    const call = this.#client.makeBidiStreamRequest(path, same, same, metadata, { deadline });
    call.on("data", () => undefined);
    // The same error is also reported by the status event.
    call.on("error", () => undefined);
    const ended = new Promise<Answer>((resolve) => {
      call.on("status", (end: StatusObject) => resolve(answerOf(end)));
    });
    for (const message of messages) call.write(message);
    if (isStream) setTimeout(() => call.end(), STREAM_STAYS_MS);
    else call.end();
    return ended;
  }

  /** Sends bytes over a new connection, and reads until it closes. */
  async send(bytes: Buffer): Promise<Answer> {
    const [host, port] = this.#endpoint.split(":");
    const socket = dial(Number(port), host);
    socket.setTimeout(RESPONSE_TIMEOUT_MS, () => socket.destroy(new Error("no answer")));
    let text = "";
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("latin1");
    });
    socket.end(bytes);
    const failure = await once(socket, "close").then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error,
    );
    const [, code] = /^HTTP\/1\.1 (\d+)/.exec(text) ?? [];
    return { code: code ?? failure?.code ?? failure?.message ?? "closed", details: text.slice(0, 200) };
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }
}

function answerOf({ code, details, metadata }: StatusObject): Answer {
  const own = metadata.get("quorate-error")[0]?.toString();
  return { code: code === status.OK ? "ok" : (own ?? `gRPC ${status[code]}`), details };
}
