import { attempt } from "../../errors/attempt.ts";
import { InvalidArgument } from "../../errors/quorate-error.ts";
import { isJoint, keysOf } from "../../kv/joint-fence.ts";
import type {
  DeleteOptions,
  JointOwnership,
  MutationOptions,
  Ownership,
  PutOptions,
} from "../../kv/options.ts";
import type { DeleteOutcome, PutOutcome, TxnOutcome } from "../../kv/outcome.ts";
import type { TxnSpec } from "../../kv/txn.ts";
import { Handle } from "../../process/handle.ts";

/** The client methods that accept a fence. */
interface Writer {
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  delete(path: string, options?: DeleteOptions): Promise<DeleteOutcome>;
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
}

/**
 * Write methods that automatically attach the fence of a lock or leadership. They throw Fenced and change
 * nothing once the key has another owner.
 */
export class FencedWrites extends Handle {
  readonly #client: Writer;
  readonly #fence: Ownership | JointOwnership;

  constructor(client: Writer, fence: Ownership | JointOwnership) {
    super();
    this.#client = client;
    this.#fence = fence;
  }

  /** Like `Quorate.put`. */
  put(path: string, value: string | Uint8Array, options?: Omit<PutOptions, "fence">): Promise<PutOutcome> {
    return attempt(() => this.#client.put(path, value, under(this.#fence, options)));
  }

  /** Like `Quorate.delete`. */
  delete(path: string, options?: Omit<DeleteOptions, "fence">): Promise<DeleteOutcome> {
    return attempt(() => this.#client.delete(path, under(this.#fence, options)));
  }

  /** Like `Quorate.txn`. */
  txn(spec: TxnSpec, options?: Omit<MutationOptions, "fence">): Promise<TxnOutcome> {
    return attempt(() => this.#client.txn(spec, under(this.#fence, options)));
  }

  /** The lock or leadership that fences the writes. */
  toJSON(): Readonly<Record<string, unknown>> {
    const described = ({ key, token }: Ownership) => ({ key, token });
    return isJoint(this.#fence) ? { locks: this.#fence.locks.map(described) } : described(this.#fence);
  }
}

/**
 * Adds the fence to the options. Non-objects are passed through for the client to reject.
 * @throws InvalidArgument if the options already contain a different fence, which would otherwise be ignored.
 */
function under<Options extends object>(
  fence: Ownership | JointOwnership,
  options: Options | undefined,
): (Options & Pick<MutationOptions, "fence">) | Pick<MutationOptions, "fence"> | Options {
  if (options === undefined) return { fence };
  if (typeof options !== "object" || options === null) return options;
  const { fence: other } = options as { readonly fence?: unknown };
  if (other === undefined || other === fence) return { ...options, fence };
  throw new InvalidArgument(`fence: these writes already carry the fence of ${keysOf(fence)}`);
}
