/** An error response from the node, with its stable code and advice. */
export class ApiError extends Error {
  readonly code: string;
  readonly revision: number;
  /** Set if the call was rate-limited and had no effect: the milliseconds to wait before a retry. */
  readonly retryAfterMs: number | undefined;

  constructor(code: string, message: string, revision = 0, retryAfterMs?: number) {
    super(message);
    this.code = code;
    this.revision = revision;
    this.retryAfterMs = retryAfterMs;
  }
}

type SignedOut = () => void;
let signedOut: SignedOut = () => undefined;
/**
 * Set while the user is signed out. Other requests are not sent, since each would be rejected and audited.
 */
let isSignedOut = false;

/** Registers the callback for when the node no longer accepts the user's credentials. */
export function onSignedOut(listener: SignedOut): void {
  signedOut = listener;
}

/** The response timeout, in milliseconds. */
const RESPONSE_MS = 15_000;
/**
 * The slowest upload speed that the timeout allows for, in characters per millisecond. A large value may take
 * minutes.
 */
const SENT_PER_MS = 8;

/** The error for a node that does not respond. The page shows it once, in a banner. */
export const NO_RESPONSE = "this node is not responding";

/** The longest time that a call waits for the user's rate limit, in milliseconds. */
const RATE_WAIT_MS_MAX = 30_000;
/** Rate-limited calls are queued, so that polling cannot starve a write. */
let queue: Promise<unknown> | undefined;

/** Sends a request to the node, waiting for the user's rate limit if necessary. Rejects with an ApiError. */
export async function call<Result>(name: string, request: object = {}): Promise<Result> {
  const untilMs = performance.now() + RATE_WAIT_MS_MAX;
  if (queue === undefined) {
    try {
      return await callOnce(name, request);
    } catch (thrown) {
      if (waitMsOf(thrown) === undefined) throw thrown;
    }
  }
  const result = (queue ?? Promise.resolve()).then(() => callUntil<Result>(untilMs, name, request));
  const end = result
    .catch(() => undefined)
    .then(() => {
      if (queue === end) queue = undefined;
    });
  queue = end;
  return await result;
}

async function callUntil<Result>(untilMs: number, name: string, request: object): Promise<Result> {
  for (;;) {
    try {
      return await callOnce(name, request);
    } catch (thrown) {
      const waitMs = waitMsOf(thrown);
      if (waitMs === undefined || performance.now() + waitMs > untilMs) throw thrown;
      await new Promise((resolve) => setTimeout(resolve, waitMs));
    }
  }
}

function waitMsOf(thrown: unknown): number | undefined {
  return thrown instanceof ApiError ? thrown.retryAfterMs : undefined;
}

async function callOnce<Result>(name: string, request: object): Promise<Result> {
  if (isSignedOut && !/^(?:me|secured|sign-\w+)$/.test(name))
    throw new ApiError("UNAUTHENTICATED", "your session has expired: sign in again");
  const body = JSON.stringify(request);
  let response: Response;
  try {
    response = await fetch(`console/api/${name}`, {
      method: "POST",
      headers: { "content-type": "application/json", "x-quorate-console": "1" },
      body,
      signal: AbortSignal.timeout(RESPONSE_MS + Math.ceil(body.length / SENT_PER_MS)),
    });
  } catch {
    throw new ApiError("UNREACHABLE", NO_RESPONSE);
  }
  const result: unknown = await response.json().catch(() => ({}));
  if (name === "sign-in") isSignedOut = !response.ok;
  if (name === "secured" && Reflect.get(Object(result), "secured") === false) isSignedOut = false;
  if (response.ok) return result as Result;
  const { error } = result as { error?: Partial<ApiError> | string };
  const {
    code = "UNREACHABLE",
    message = `the node responded with HTTP status ${response.status}`,
    revision,
    retryAfterMs,
  } = typeof error === "object" ? error : {};
  if (code === "UNAUTHENTICATED" && name !== "sign-in") {
    isSignedOut = true;
    signedOut();
  }
  throw new ApiError(code, message, revision, retryAfterMs);
}

const passing: ReadonlySet<string> = new Set([
  ...["UNREACHABLE", "UNAVAILABLE", "NO_QUORUM", "DEADLINE_EXCEEDED", "OVERLOADED"],
]);

/** Whether an error is transient, so that a retry may succeed. */
export function isTransient(thrown: unknown): boolean {
  return thrown instanceof ApiError && passing.has(thrown.code);
}

/** Whether the user lacks the permission for a request. */
export function isDenied(thrown: unknown): boolean {
  return thrown instanceof ApiError && thrown.code === "PERMISSION_DENIED";
}

/** The user-facing message of an error. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
