import { Consistency, grpcServiceDefinition, type Quota as QuotaMessage, SpaceService } from "#proto";
import type { UnaryCalls, UnaryRunner } from "../calls/unary-runner.ts";
import type { MutationOptions } from "../kv/options.ts";
import { fenceOf, int64, wirePath } from "../kv/request.ts";
import type { CallOptions } from "../process/call-options.ts";
import { quotaCalls } from "./arguments.ts";
import type { ListNamesOptions, Names, Quota, QuotaLimits, Quotas, SubtreeStat } from "./space.ts";

const service = grpcServiceDefinition(SpaceService);

/** Implements {@link Quotas} with unary requests to any available node. */
export class SpaceClient implements Quotas {
  /** @internal */
  static readonly tracedAs = "quota";
  readonly #unary: UnaryRunner;

  constructor(unary: UnaryRunner) {
    this.#unary = unary;
  }

  async set(...args: Parameters<Quotas["set"]>): Promise<Quota | undefined> {
    return this.#set(...quotaCalls.set(...args));
  }

  async #set(path: string, limits: QuotaLimits, options: MutationOptions): Promise<Quota | undefined> {
    const fence = fenceOf(options.fence);
    const { quota } = await this.#unary.call(
      {
        method: service.setQuota,
        request: {
          $typeName: "quorate.v1.SetQuotaRequest",
          path: wirePath(path),
          keysMax: int64("keysMax", limits.keysMax),
          bytesMax: int64("bytesMax", limits.bytesMax),
          ...(fence === undefined ? {} : { fence }),
        },
        mutation: true,
      },
      options,
    );
    return quotaOf(quota);
  }

  async get(...args: Parameters<Quotas["get"]>): Promise<Quota | undefined> {
    const [subtree, options] = quotaCalls.get(...args);
    const { quota } = await this.#unary.call(
      {
        method: service.getQuota,
        request: { $typeName: "quorate.v1.GetQuotaRequest", path: wirePath(subtree) },
        mutation: false,
        needsQuorum: true,
      },
      options,
    );
    return quotaOf(quota);
  }

  async list(...args: Parameters<Quotas["list"]>): Promise<Quota[]> {
    const [options] = quotaCalls.list(...args);
    const { quotas } = await this.#unary.call(
      {
        method: service.listQuotas,
        request: { $typeName: "quorate.v1.ListQuotasRequest" },
        mutation: false,
        needsQuorum: true,
      },
      options,
    );
    return quotas.map(toQuota);
  }

  async delete(...args: Parameters<Quotas["delete"]>): Promise<void> {
    const [subtree, options] = quotaCalls.delete(...args);
    await this.#set(subtree, {}, options);
  }
}

/** Lists the keys below a path that the user may list. */
export async function listNames(
  unary: UnaryCalls,
  path: string,
  { after = "", limit, ...options }: ListNamesOptions,
): Promise<Names> {
  const page = {
    path: wirePath(path),
    after,
    limit: int64("limit", limit),
    consistency: Consistency.LINEARIZABLE,
  };
  const request = { $typeName: "quorate.v1.ListNamesRequest", ...page } as const;
  const { names, more, partial } = await unary.call(
    { method: service.listNames, request, mutation: false },
    options,
  );
  return { names: names.map((name) => ({ path: name.path, leased: name.leased })), more, partial };
}

/** Counts the keys and bytes in a subtree. */
export async function subtreeStat(
  unary: UnaryCalls,
  path: string,
  options: CallOptions,
): Promise<SubtreeStat> {
  const response = await unary.call(
    {
      method: service.stat,
      request: { $typeName: "quorate.v1.StatRequest", path: wirePath(path) },
      mutation: false,
      needsQuorum: true,
    },
    options,
  );
  return {
    revision: Number(response.revision),
    keys: Number(response.keys),
    bytes: Number(response.bytes),
    quota: quotaOf(response.quota),
    spaceBytes: Number(response.spaceBytes),
    spaceBytesMax: Number(response.spaceBytesMax),
  };
}

function quotaOf(message: QuotaMessage | undefined): Quota | undefined {
  return message === undefined ? undefined : toQuota(message);
}

function toQuota({ path, keysMax, bytesMax, keys, bytes }: QuotaMessage): Quota {
  return {
    path,
    keysMax: Number(keysMax),
    bytesMax: Number(bytesMax),
    keys: Number(keys),
    bytes: Number(bytes),
  };
}
