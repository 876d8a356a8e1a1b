/** An error that the node answered with: its stable code, and what to do about it. */
export class ApiError extends Error {
  readonly code: string;
  readonly revision: number;
  /**
   * Set if the call was refused for the user's rate, before anything was done: milliseconds until that allows
   * it.
   */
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
/** Set while the node does not know the user: it would refuse all else, and record that each time. */
let isOut = false;

/** Sets what to do when the node does not know the user any more. */
export function onSignedOut(listener: SignedOut): void {
  signedOut = listener;
}

/** Milliseconds after which a node that says nothing counts as gone. */
const RESPONSE_MS = 15_000;
/** Characters that the slowest line takes in a millisecond: a large value needs minutes. */
const SENT_PER_MS = 8;

/** The error for a node that does not respond. The page shows it once, in a banner. */
export const NO_RESPONSE = "this node is not responding";

/** Milliseconds that a call may wait for the user's rate. */
const RATE_WAIT_MS_MAX = 30_000;
/** Calls that the rate has refused wait in a row, so that a change is not kept out by the page's polling. */
let row: Promise<unknown> | undefined;

/** Asks the node, as soon as the user's rate allows. Rejects with an ApiError. */
export async function call<Answer>(name: string, request: object = {}): Promise<Answer> {
  const untilMs = performance.now() + RATE_WAIT_MS_MAX;
  if (row === undefined) {
    try {
      return await callOnce(name, request);
    } catch (thrown) {
      if (waitMsOf(thrown) === undefined) throw thrown;
    }
  }
  const answer = (row ?? Promise.resolve()).then(() => callUntil<Answer>(untilMs, name, request));
  const end = answer
    .catch(() => undefined)
    .then(() => {
      if (row === end) row = undefined;
    });
  row = end;
  return await answer;
}

async function callUntil<Answer>(untilMs: number, name: string, request: object): Promise<Answer> {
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

async function callOnce<Answer>(name: string, request: object): Promise<Answer> {
  if (isOut && !/^(?:me|sign-\w+)$/.test(name))
    throw new ApiError("UNAUTHENTICATED", "your session has expired: sign in again");
  const body = JSON.stringify(request);
  let response: Response;
  try {
    response = await fetch(`console/api/${name}`, {
      method: "POST",
      headers: { "content-type": "application/json", "x-quorate-console": "1" },
      body,
      signal: AbortSignal.timeout(RESPONSE_MS + body.length / SENT_PER_MS),
    });
  } catch {
    throw new ApiError("UNREACHABLE", NO_RESPONSE);
  }
  const answer: unknown = await response.json().catch(() => ({}));
  if (name === "sign-in") isOut = !response.ok;
  if (response.ok) return answer as Answer;
  const { error } = answer as { error?: Partial<ApiError> | string };
  const {
    code = "UNREACHABLE",
    message = `the node responded with HTTP status ${response.status}`,
    revision,
    retryAfterMs,
  } = typeof error === "object" ? error : {};
  if (code === "UNAUTHENTICATED" && name !== "sign-in") {
    isOut = true;
    signedOut();
  }
  throw new ApiError(code, message, revision, retryAfterMs);
}

const passing: ReadonlySet<string> = new Set([
  ...["UNREACHABLE", "UNAVAILABLE", "NO_QUORUM", "DEADLINE_EXCEEDED", "OVERLOADED"],
]);

/** Whether the same question may be answered soon. */
export function isPassing(thrown: unknown): boolean {
  return thrown instanceof ApiError && passing.has(thrown.code);
}

/** What went wrong, for people. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
