import type { Result } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import type { Call } from "../calls.ts";
import { isOutcomeUnknown, isProblem, type Problem } from "../errors.ts";
import {
  isGranted,
  isWrite,
  type OperationRequest,
  type OpResult,
  type RequestInfo,
  subjectsOf,
} from "../operation-request.ts";
import { shortPathOf } from "../path.ts";
import { type ChangedKeys, changesOf, possibleChangesOf } from "./changed-keys.ts";

/** Who did what, when, from where, and with what outcome. Never contains a value or a token. */
export interface AuditRecord {
  /** In ISO 8601. */
  readonly time: string;
  /** The node that received the call. */
  readonly node: string;
  /** "" if unknown. */
  readonly user: string;
  /** host:port of the client. */
  readonly address: string;
  /** For an operation: the name that the client reports for itself, if any. */
  readonly application?: string | undefined;
  /** An operation such as `put`, or the path of a gRPC method. */
  readonly call: string;
  /** The session and sequence number of a mutation. Retries have the same values. */
  readonly session?: number | undefined;
  readonly sequence?: number | undefined;
  /**
   * The keys in the request, up to 32 for a transaction. Keys that are only read are included only if the
   * call was rejected. For other calls, the affected user, role, token or member.
   */
  readonly subjects: readonly string[];
  /** "ok", or the error's code. */
  readonly outcome: string;
  /** The store's revision after the call. */
  readonly revision?: number | undefined;
  /** For a delete: whether it was recursive, or the end of its range ("" if unbounded). */
  readonly recursive?: true;
  readonly end?: string;
  /** For a delete: the number of deleted keys. */
  readonly deleted?: number;
  /** For a transaction: whether its compares succeeded. `subjects` has the keys of both branches. */
  readonly succeeded?: boolean;
  /**
   * For a transaction or a sequential put: the keys that it put, and those of its deletes that found a key. If
   * the outcome is unknown, all that it may have changed.
   */
  readonly changed?: readonly (string | RecordedSpan)[] | undefined;
  /** For a user update: the user's new roles. */
  readonly roles?: readonly string[];
  /** For a role update: whether the role grants administrator rights. */
  readonly administrator?: boolean;
  /** Number of unauthenticated calls omitted from the audit log since the last one that was recorded. */
  readonly leftOut?: number;
}

/** The subtree or range of a delete. */
type RecordedSpan = { readonly key: string } & Pick<AuditRecord, "recursive" | "end">;

/** The rights that a successful call granted to a user or role. */
export type GivenRights = Pick<AuditRecord, "roles" | "administrator">;

/** The destination of audit records. */
export interface AuditSink {
  append(record: AuditRecord): void;
  /** The number of records lost since the last successful write. */
  readonly lost?: number;
}

const denialCodes: ReadonlySet<string> = new Set(["UNAUTHENTICATED", "PERMISSION_DENIED"]);

/** Tokens, login tokens and JWTs, which a client may pass by mistake as a name, or use in a key. */
const tokenForms =
  /quorate_[0-9a-f]{64}|quorate_(?:login|renewable)~[^/]+|(?<![\w-])eyJ[\w-]+\.[\w-]+\.[\w-]+/g;
const HIDDEN = "(hidden)";

/**
 * Records every change that clients request and every permission denial. Records of failed calls and joins
 * without a known user are rate-limited per minute, because anybody who can reach a port could otherwise
 * flood the log and rotate other records out.
 */
export class Audit {
  readonly #sink: AuditSink;
  readonly #node: () => string;
  readonly #isToken: (text: string) => boolean;
  readonly #isKept: () => boolean;
  #minuteBeganMs = Number.NEGATIVE_INFINITY;
  #anonymousRecords = 0;
  #leftOut = 0;
  #formattedMs = Number.NaN;
  #formatted = "";

  /**
   * `isToken` recognizes the cluster's tokens. One from a file has no form that would tell. Nothing is recorded
   * while `isKept` returns false.
   */
  constructor(
    sink: AuditSink,
    node: () => string,
    isToken: (text: string) => boolean = () => false,
    isKept = (): boolean => true,
  ) {
    this.#isKept = isKept;
    this.#isToken = isToken;
    this.#sink = sink;
    this.#node = node;
  }

  /** Audits a completed operation. */
  operation({ call, request, origin }: RequestInfo, outcome: OpResult | Problem): void {
    const code = isProblem(outcome) ? outcome.code : undefined;
    const isDenied = code !== undefined && denialCodes.has(code);
    if ((!isWrite(call, request) && !isDenied) || !this.#isKept()) return;
    const { client, sessionId = 0, sequence = 0 } = origin;
    const subjects = isGranted(outcome) ? [`lease ${outcome.lease}`] : subjectsOf(request, isDenied);
    // Written out as one object, because this runs for every change. JSON omits what is undefined.
    this.#sink.append({
      time: this.#now(),
      node: this.#node(),
      user: client.user,
      address: client.address,
      application: client.source.application === "" ? undefined : safeName(client.source.application),
      call: call.audited,
      outcome: code ?? "ok",
      session: sessionId === 0 ? undefined : sessionId,
      sequence: sessionId === 0 ? undefined : sequence,
      revision: code === undefined ? outcome.revision : undefined,
      subjects: subjects.map(safeName),
      changed: changedBy(request, outcome)?.map(recorded),
      ...extentOf(request, outcome),
    });
  }

  /**
   * Audits a completed RPC that `Operations` does not serve, such as user or member administration. `code` is
   * its error, if it failed.
   */
  call(
    call: Call,
    { user, address }: Pick<AuditRecord, "user" | "address">,
    subjects: readonly string[],
    code: string | undefined,
    given: GivenRights = {},
  ): void {
    if (!call.changes && (code === undefined || !denialCodes.has(code))) return;
    const record = {
      user,
      address,
      call: `/${call.method}`,
      outcome: code ?? "ok",
      // What is passed for a token's ID may also be the token of another cluster.
      subjects: subjects.map(call.method.endsWith("/DeleteToken") ? onlyTokenId : this.#withoutToken),
      ...(code === undefined ? given : {}),
    };
    if (user === "" && (code !== undefined || call.limitsAnonymousAudit)) this.#recordAnonymous(record);
    else this.#record(record);
  }

  /**
   * Records a call or stream request that failed authentication or authorization. Ignores other rejections.
   */
  denied(
    call: string,
    user: string,
    address: string,
    { code }: Problem,
    subjects: readonly string[] = [],
  ): void {
    if (!denialCodes.has(code)) return;
    const record = { user, address, call, subjects, outcome: code };
    if (user === "") this.#recordAnonymous(record);
    else this.#record(record);
  }

  /** Records that `quorate auth regain` made a user an administrator. */
  regained(user: string): void {
    this.#record({ user: "", address: "", call: "auth regain", subjects: [user], outcome: "ok" });
  }

  readonly #withoutToken = (name: string): string =>
    name.length <= operationBounds.pathBytesMax && this.#isToken(name.trim()) ? HIDDEN : name;

  #recordAnonymous(record: Omit<AuditRecord, "time" | "node">): void {
    const nowMs = performance.now();
    if (nowMs - this.#minuteBeganMs >= 60_000) {
      this.#minuteBeganMs = nowMs;
      this.#anonymousRecords = 0;
    }
    if (this.#anonymousRecords >= operationBounds.auditAnonymousMax) {
      this.#leftOut += 1;
      return;
    }
    this.#anonymousRecords += 1;
    this.#record({ ...record, ...(this.#leftOut === 0 ? {} : { leftOut: this.#leftOut }) });
    this.#leftOut = 0;
  }

  #record(record: Omit<AuditRecord, "time" | "node">): void {
    if (!this.#isKept()) return;
    const subjects = record.subjects.map(safeName);
    this.#sink.append({ time: this.#now(), node: this.#node(), ...record, subjects });
  }

  /** Formatting a time takes longer than the rest of a record, and many records share a millisecond. */
  #now(): string {
    const nowMs = Date.now();
    if (nowMs !== this.#formattedMs) this.#formatted = new Date(nowMs).toISOString();
    this.#formattedMs = nowMs;
    return this.#formatted;
  }
}

/** Hides tokens, and truncates the name, because a rejected request may not have been validated. */
function safeName(name: string): string {
  return name.slice(0, operationBounds.pathBytesMax).replace(tokenForms, HIDDEN);
}

/** Undefined if the other fields of the record tell what the call changed. */
function changedBy(request: OperationRequest, outcome: OpResult | Problem): ChangedKeys[] | undefined {
  if (request.kind !== "txn" && !(request.kind === "put" && request.sequential)) return undefined;
  if (isProblem(outcome)) return isOutcomeUnknown(outcome.code) ? possibleChangesOf(request) : undefined;
  return isWriteResult(outcome) ? changesOf(request, outcome) : undefined;
}

function isWriteResult(outcome: OpResult): outcome is Extract<Result, { kind: "put" | "txn" }> {
  return outcome.kind === "put" || outcome.kind === "txn";
}

function recorded(keys: ChangedKeys): string | RecordedSpan {
  const key = safeName(shortPathOf(keys.key));
  return keys.subtree || keys.end !== undefined ? { key, ...spanOf(keys) } : key;
}

function spanOf({ subtree, end }: ChangedKeys): Pick<AuditRecord, "recursive" | "end"> {
  return {
    ...(subtree ? { recursive: true } : {}),
    ...(end === undefined ? {} : { end: end && safeName(shortPathOf(end)) }),
  };
}

function onlyTokenId(subject: string): string {
  return /^[0-9a-f]{12}$/.test(subject) ? subject : HIDDEN;
}

/** The audit details of a change, beyond its keys. */
function extentOf(
  request: OperationRequest,
  outcome: OpResult | Problem,
): Pick<AuditRecord, "recursive" | "end" | "deleted" | "succeeded"> {
  if ("succeeded" in outcome && typeof outcome.succeeded === "boolean")
    return { succeeded: outcome.succeeded };
  if (request.kind !== "delete") return {};
  return {
    ...spanOf(request),
    ...("deleted" in outcome && typeof outcome.deleted === "number" ? { deleted: outcome.deleted } : {}),
  };
}
