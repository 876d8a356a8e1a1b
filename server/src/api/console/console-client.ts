import { setImmediate } from "node:timers/promises";
import {
  create,
  type DescMessage,
  type DescMethod,
  type DescMethodUnary,
  type JsonObject,
  type MessageInitShape,
  type MessageShape,
  toJson,
} from "@bufbuild/protobuf";
import { Consistency, codecOf, EntrySchema, ListRequestSchema } from "#proto";
import { asBuffer, valueToBytes } from "../../codec/bytes.ts";
import { type Caller, nobody } from "../../operations/auth/callers.ts";
import type { Credentials } from "../../operations/auth/credentials.ts";
import type { Guard } from "../../operations/auth/guard.ts";
import { type Call, local, operationCalls } from "../../operations/calls.ts";
import { errorOf, outcomeOf, problemOf } from "../../operations/errors.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import type { Operations, SubtreeSpace } from "../../operations/operations.ts";
import { RequestClient } from "../../operations/origin.ts";
import { directoryKeyOf, keyOf, pathOf } from "../../operations/path.ts";
import { keyRange } from "../../operations/ranges.ts";
import type { Entry, Range, RangeResult } from "../../state-machine/index.ts";
import { calls } from "../native/calls.ts";
import type { Method, UnaryCall } from "../native/method.ts";
import { toList } from "../native/requests.ts";
import { toEntry } from "../native/responses/responses.ts";
import { objectIn } from "./json-request.ts";
import type { Retry } from "./pacing.ts";

/** The credentials and address of a console request. */
export interface ConsoleCaller extends Credentials {
  /** host:port of the browser. */
  readonly address: string;
}

/** The server components that the console calls. */
export interface ConsoleBackend {
  readonly operations: Operations;
  readonly guard: Guard;
  /** The unary methods of the native API. */
  readonly methods: ReadonlyMap<DescMethod, Method>;
}

export interface ReadOptions {
  /** The revision to read; 0 or absent for the current revision. */
  readonly revision?: number;
  /** Reads this node's state without contacting the leader. */
  readonly serializable?: boolean;
  /** Omits the values, and needs only the permission to list. */
  readonly keysOnly?: boolean;
}

export interface ListOptions extends ReadOptions {
  readonly limit: number;
  readonly after?: string;
  readonly recursive?: boolean;
  /** Caps `childCount` at 1, to avoid counting what may be a million children. */
  readonly uncounted?: boolean;
}

/** A key, a directory, or both. */
export interface ListedPath {
  readonly path: string;
  readonly entry?: Entry | undefined;
  readonly childCount: number;
}

export interface Listed {
  readonly nodes: readonly ListedPath[];
  readonly more: boolean;
  readonly revision: number;
}

/** The read methods that the console's routes use. */
export type Reader = Pick<ConsoleClient, "get" | "list" | "stat" | "call">;

/**
 * Makes calls on behalf of the user of the page. Each call passes the same guard as a call at the client
 * port, so the same permissions, limits and audit apply. Every method rejects with a RequestError.
 */
export class ConsoleClient {
  readonly #backend: ConsoleBackend;
  readonly #caller: ConsoleCaller;
  readonly #retry: Retry;
  readonly #isLocal: boolean;

  /** With `isLocal`, the calls that have a consistency read this node's state without contacting the leader. */
  constructor(
    backend: ConsoleBackend,
    caller: ConsoleCaller,
    retry: Retry = (attempt) => attempt(),
    isLocal = false,
  ) {
    this.#isLocal = isLocal;
    this.#backend = backend;
    this.#caller = caller;
    this.#retry = retry;
  }

  async get(path: string, options: ReadOptions = {}): Promise<Entry | undefined> {
    const range = (): Range => ({
      ...keyRange(keyOf(path), options.revision),
      keysOnly: options.keysOnly === true,
    });
    return (await this.#read("get", path, range, options)).entries[0]?.entry;
  }

  async list(path: string, options: ListOptions): Promise<Listed> {
    const { limit, revision: asOf = 0, after = "", keysOnly = false, recursive = false } = options;
    const request = { path, limit: BigInt(limit), revision: BigInt(asOf), after, keysOnly, recursive };
    const range = (): Range => {
      const counted = toList(create(ListRequestSchema, request));
      return options.uncounted ? { ...counted, uncounted: true } : counted;
    };
    const { entries, more, revision } = await this.#read("list", path, range, options);
    // An uncounted read leaves the count undefined for a child that has children.
    const nodes = entries.map(({ key, entry, childCount = 1 }) => ({ path: pathOf(key), entry, childCount }));
    return { nodes, more, revision };
  }

  stat(path: string): Promise<SubtreeSpace> {
    return this.#serve(operationCalls.stat, {}, ({ client }) =>
      outcomeOf<SubtreeSpace>((done) =>
        this.#backend.operations.stat({ client }, directoryKeyOf(path), done),
      ),
    );
  }

  /** Calls a method of the native API. */
  async call<Input extends DescMessage, Output extends DescMessage>(
    desc: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> {
    const row = calls.get(pathOfMethod(desc));
    const method = this.#backend.methods.get(desc);
    if (row === undefined || method === undefined) throw new Error(`${desc.name} is not served in process`);
    const init = this.#isLocal ? { ...request, consistency: Consistency.SERIALIZABLE } : request;
    const response = await this.#serve(row, create(desc.input, init), method);
    // Encode and decode the response to get an ordinary message: handlers return a compact form that only the
    // encoder understands (see `Written`).
    const bytes = codecOf<DescMessage>(desc.output).encode(response);
    return codecOf(desc.output).decode(bytes);
  }

  #read(name: "get" | "list", path: string, range: () => Range, options: ReadOptions): Promise<RangeResult> {
    const { operations } = this.#backend;
    const isLocal = options.serializable || this.#isLocal;
    const row = isLocal ? local(operationCalls[name]) : operationCalls[name];
    return this.#serve(row, {}, ({ client }) =>
      outcomeOf<RangeResult>((done) => {
        try {
          operations.read({ client }, range(), done, isLocal ? 0 : "linearizable");
        } catch (thrown) {
          operations.reject({ client }, name, [path], thrown, done);
        }
      }),
    );
  }

  #serve<Request extends object, Response>(
    row: Call,
    request: Request,
    serve: (call: UnaryCall<Request>) => Promise<Response>,
  ): Promise<Response> {
    const { guard } = this.#backend;
    const credentials = this.#caller;
    const { address } = credentials;
    return this.#retry(async () => {
      // Many calls complete without waiting for anything, and one route may make thousands.
      await setImmediate();
      const isOpen = row.policy === "open";
      const caller = isOpen
        ? nobody
        : await outcomeOf<Caller>((done) => guard.admit(row, credentials, address, request, done));
      const limiter = row.isLimited ? guard.callers.limiters.of(caller.user, address) : unlimited;
      const atEnd: (() => void)[] = [];
      const named = { ...caller, application: "quorate console" };
      const client = new RequestClient(named, address, limiter, undefined, (end) => atEnd.push(end));
      try {
        return await guard.serve(row, client, request, () => serve({ request, client, caller, credentials }));
      } catch (thrown) {
        // Authentication may have been enabled since the call was admitted as anonymous.
        const isAnonymous = !isOpen && caller.user === "" && problemOf(thrown).code === "PERMISSION_DENIED";
        throw errorOf((isAnonymous && guard.callers.problemOfAnonymous(credentials)) || problemOf(thrown));
      } finally {
        for (const end of atEnd) end();
      }
    });
  }
}

/** Returns the gRPC path of a method. */
export function pathOfMethod({ parent, name }: Pick<DescMethod, "parent" | "name">): string {
  return `/${parent.typeName}/${name}`;
}

/** Converts a message to its protobuf JSON form. */
export function messageJson<Desc extends DescMessage>(desc: Desc, message: MessageShape<Desc>): JsonObject {
  return objectIn(toJson<DescMessage>(desc, message));
}

const entries = codecOf(EntrySchema);

export function entryJson(entry: Entry): JsonObject {
  return messageJson(EntrySchema, entries.decode(entries.encode(toEntry(entry))));
}

/** Decodes an entry's value as UTF-8. Returns "" if there is no entry. */
export function valueText(entry: Entry | undefined): string {
  return entry === undefined ? "" : asBuffer(valueToBytes(entry.value)).toString("utf8");
}
