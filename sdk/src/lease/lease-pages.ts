import {
  grpcServiceDefinition,
  type LeaseInfo as LeaseMessage,
  LeaseService,
  type TimeToLiveResponse,
} from "#proto";
import { bounds } from "../bounds.ts";
import { type OperationRunner, unexpectedResponse } from "../calls/operation.ts";
import type { UnaryCalls } from "../calls/unary-runner.ts";
import { exactLeaseId, type LeaseId } from "../kv/lease-id.ts";
import { int64, wirePath } from "../kv/request.ts";
import type { CallOptions } from "../process/call-options.ts";
import { interruptible } from "../process/interruptible-generator.ts";
import { leaseId } from "./lease-calls.ts";
import type { LeaseInfo, LeaseStatus, LeaseStatusOptions, SavedLease, SaveLeasesOptions } from "./leases.ts";

const { leases: method } = grpcServiceDefinition(LeaseService);

/** Iterates over all leases, fetching one page at a time. */
export function allLeases(
  unary: UnaryCalls,
  options: CallOptions,
): AsyncGenerator<LeaseInfo, void, undefined> {
  return interruptible((signal) => listLeases(unary, { ...options, signal }), options.signal);
}

async function* listLeases(
  unary: UnaryCalls,
  options: CallOptions,
): AsyncGenerator<LeaseInfo, void, undefined> {
  for await (const { leaseId: id, leaseAlias, grantedTtlMs, session, keyCount, client } of readLeasePages(
    unary,
    false,
    options,
  )) {
    yield {
      ...idFields(id, leaseAlias),
      ttlMs: Number(grantedTtlMs),
      session,
      keyCount: Number(keyCount),
      ...clientField(client),
    };
  }
}

function clientField(client: LeaseMessage["client"]): Pick<LeaseInfo, "client"> {
  if (client === undefined) return {};
  const { host, pid, application } = client;
  return { client: { host, pid, application } };
}

function idFields(id: bigint, alias: bigint | undefined): Pick<LeaseInfo, "id" | "exactId"> {
  const exactId = exactLeaseId(id);
  return { id: Number(alias ?? id), ...(exactId !== undefined && { exactId }) };
}

/** Returns the leases except sessions, with their remaining TTLs. */
export async function saveLeases(
  unary: UnaryCalls,
  { limit, after, ...options }: SaveLeasesOptions,
): Promise<SavedLease[]> {
  const saved: SavedLease[] = [];
  for await (const {
    leaseId: id,
    grantedTtlMs,
    remainingMs,
    session,
    user,
    shared,
    endsWithKeys,
  } of readLeasePages(unary, true, options, after === undefined ? 0n : leaseId(after))) {
    if (session) continue;
    saved.push({
      id: exactLeaseId(id) ?? Number(id),
      ttlMs: Number(grantedTtlMs),
      remainingMs: Number(remainingMs || grantedTtlMs),
      user: shared ? "" : user,
      ...(endsWithKeys && { endsWithKeys }),
    });
    if (saved.length === limit) break;
  }
  return saved;
}

async function* readLeasePages(
  unary: UnaryCalls,
  remaining: boolean,
  options: CallOptions,
  start = 0n,
): AsyncGenerator<LeaseMessage> {
  for (let after = start; ;) {
    const limit = BigInt(bounds.listPageNodes);
    const request = { $typeName: "quorate.v1.LeasesRequest" as const, after, limit, remaining };
    const page = await unary.call({ method, request, mutation: false, needsQuorum: true }, options);
    yield* page.leases;
    const last = page.leases.at(-1);
    if (!page.more || last === undefined) return;
    after = last.leaseId;
  }
}

/** Returns the status of a lease, or undefined if it does not exist. */
export async function leaseStatus(
  runner: OperationRunner,
  id: LeaseId,
  options: LeaseStatusOptions,
): Promise<LeaseStatus | undefined> {
  const { remainingMs, grantedTtlMs, session, keyCount, client, ...ids } = await timeToLive(
    runner,
    id,
    undefined,
    options,
  );
  if (remainingMs < 0n) return undefined;
  return {
    ...idFields(ids.leaseId ?? BigInt(id), ids.leaseAlias),
    ttlMs: Number(grantedTtlMs),
    session,
    keyCount: Number(keyCount),
    remainingMs: Number(remainingMs),
    ...clientField(client),
  };
}

/** Iterates over the keys attached to a lease, fetching one page at a time. */
export function leaseKeys(
  runner: OperationRunner,
  id: LeaseId,
  options: CallOptions,
): AsyncGenerator<string, void, undefined> {
  return interruptible((signal) => listLeaseKeys(runner, id, { ...options, signal }), options.signal);
}

async function* listLeaseKeys(
  runner: OperationRunner,
  id: LeaseId,
  options: CallOptions,
): AsyncGenerator<string, void, undefined> {
  for (let after = ""; ;) {
    const { paths, more } = await timeToLive(runner, id, after, options);
    yield* paths;
    const last = paths.at(-1);
    if (!more || last === undefined) return;
    after = last;
  }
}

/** Requests a lease's status and, with `after`, a page of its keys after that path. */
function timeToLive(
  runner: OperationRunner,
  id: LeaseId,
  after: string | undefined,
  options: LeaseStatusOptions,
): Promise<TimeToLiveResponse> {
  const value = {
    $typeName: "quorate.v1.TimeToLiveRequest" as const,
    leaseId: leaseId(id),
    keys: after !== undefined,
    after: wirePath(after ?? ""),
    ...(options.lockEntry !== undefined && { lockEntry: wirePath(options.lockEntry) }),
    limit: int64("limit", bounds.listPageNodes),
  };
  return runner.run(
    { case: "timeToLive", value },
    (response) => {
      if (response.case !== "timeToLive") throw unexpectedResponse("timeToLive", response);
      return response.value;
    },
    options,
  );
}
