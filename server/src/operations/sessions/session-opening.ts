import type { Failure } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import { sessionless } from "../../node/requests/proposals.ts";
import type { ClientInfo, Grant } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { isProblem, type Problem, RequestError } from "../errors.ts";
import { checkedGrant } from "../limits/mutation-bounds.ts";
import { printableName } from "../load-source.ts";
import type { Audit } from "../observers/audit.ts";
import type { Client } from "../origin.ts";
import { checkSecret, expired, type PresentedSecret } from "../session-secret.ts";
import type { LostRevisions } from "./lost-revisions.ts";

const CONNECT_PATH = "/quorate.v1.SessionService/Connect";

/** The node interface needed to open a session. */
export type OpeningNode = Pick<Node, "machine" | "read" | "renewLeases" | "submit">;

/** Dependencies of {@link SessionOpening}. */
export interface SessionOpeningParts {
  readonly client: Pick<Client, "user" | "address" | "limiter" | "recheck">;
  readonly secret: PresentedSecret;
  /** The process that opens a new session, if it sent a description. */
  readonly clientInfo?: ClientInfo | undefined;
  /** The newest revision that the client has seen of this history; 0 if unknown. */
  readonly seenRevision: number;
  readonly lostRevisions: LostRevisions;
  /** Whether the client still waits for the session. */
  readonly isWanted: () => boolean;
  /** Called when the session has been attached to the stream. `ttlMs` is the session's TTL. */
  readonly opened: (id: number, ttlMs: number) => void;
  readonly failed: (problem: Problem) => void;
  /** How long the client lets a node without a quorum hold its hello, in milliseconds. */
  readonly holdMs: number;
  /** Tells the client that its hello is held, and that the next report is due within `nextMs`. */
  readonly held: (nextMs: number) => void;
}

/** Opens a new session on a stream, or resumes an existing one. */
export class SessionOpening {
  readonly #parts: SessionOpeningParts & { readonly node: OpeningNode; readonly audit: Audit | undefined };
  readonly #beganAtMs = performance.now();
  /** When the client is next told that there is no quorum. Undefined until resuming has first failed. */
  #reportAtMs: number | undefined;
  #isHeld = false;

  constructor(node: OpeningNode, audit: Audit | undefined, parts: SessionOpeningParts) {
    this.#parts = { ...parts, node, audit };
  }

  /**
   * Resumes a session or, if `sessionId` is 0, opens one with this TTL; 0 for the default.
   * @throws RequestError for an invalid TTL.
   */
  begin(sessionId: number, ttlMs: bigint): void {
    if (sessionId !== 0) {
      this.#resume(sessionId);
      return;
    }
    const grant = this.#grantOf(ttlMs);
    const { node, client, failed } = this.#parts;
    const { recheck } = client;
    if (recheck === undefined) this.#open(grant);
    else {
      node.read((failure) => {
        const problem = failure ?? recheck();
        if (problem === undefined) this.#open(grant);
        else failed(problem);
      });
    }
  }

  #grantOf(ttlMs: bigint): Grant {
    const { hash: secretHash } = this.#parts.secret;
    const granted = checkedGrant({
      kind: "grant",
      ttlMs: ttlMs === 0n ? operationBounds.sessionTtlDefaultMs : Number(ttlMs),
      lease: 0,
      session: true,
    });
    const { clientInfo } = this.#parts;
    return {
      ...granted,
      ...(secretHash !== "" && { secretHash }),
      ...(clientInfo !== undefined && { client: sanitizeClientInfo(clientInfo) }),
    };
  }

  #open(grant: Grant): void {
    const { node, client, isWanted, opened, failed } = this.#parts;
    const { user, limiter } = client;
    const rejection = node.machine.auth.checkLeaseShare(user, grant) ?? limiter.begin();
    if (rejection !== undefined) {
      failed(rejection);
      return;
    }
    node.submit(sessionless(grant, undefined, user), (outcome) => {
      limiter.end();
      if (outcome.kind === "grant") {
        const lost = this.#problemOfRevisions();
        // If the client gave up meanwhile, it never learned of the session, and nobody else could end it
        // before its TTL.
        if (isWanted() && lost === undefined) opened(Number(outcome.lease), outcome.ttlMs);
        else node.submit(sessionless({ kind: "revoke", lease: outcome.lease }), () => undefined);
        if (lost !== undefined) failed(lost);
      } else if (isProblem(outcome)) failed(outcome);
      else failed(new RequestError("INTERNAL", `opening a session returned ${outcome.kind}`));
    });
  }

  /**
   * A lease with that id may exist without being a session. It cannot be resumed, as it holds no session
   * state.
   */
  #resume(id: number): void {
    const { node, client, failed } = this.#parts;
    node.read((failure) => {
      const { machine } = node;
      const session = machine.leaseWithoutKeys(id);
      const lost = failure === undefined ? this.#problemOfRevisions() : undefined;
      if (failure !== undefined) this.#resumeLater(id, failure);
      else if (lost !== undefined) failed(lost);
      else if (session === undefined || !session.isSession) failed(expired(id));
      else {
        const denial =
          client.recheck?.() ??
          machine.auth.checkLease(client.user, id) ??
          checkSecret(session, this.#parts.secret);
        if (denial !== undefined) this.#reject(id, denial);
        else this.#renew(id);
      }
    }, true);
  }

  /** Must be called only after this node has applied everything acknowledged before the request. */
  #problemOfRevisions(): Problem | undefined {
    const { node, lostRevisions } = this.#parts;
    return lostRevisions.problemOf(node.machine, this.#parts.seenRevision);
  }

  #reject(id: number, problem: Problem): void {
    const { audit, client, failed } = this.#parts;
    audit?.denied(CONNECT_PATH, client.user, client.address, problem, [`lease ${id}`]);
    failed(problem);
  }

  /** The keepalive goes through the leader: it confirms that the session exists, and renews its full TTL. */
  #renew(id: number): void {
    const { node, opened, failed } = this.#parts;
    node.renewLeases([id], false, (outcome) => {
      if ("kind" in outcome) this.#resumeLater(id, outcome);
      else if (outcome[0] === 0 || outcome[0] === undefined) failed(expired(id));
      else opened(id, outcome[0]);
    });
  }

  /**
   * During an election, no node can confirm that the session is alive. Holding the request until there is a
   * leader saves the client from polling all nodes. The client is soon told, because other nodes may already
   * have a leader. That ends the request unless the client has asked the node to hold it.
   */
  #resumeLater(id: number, failure: Failure): void {
    const { isWanted, failed, holdMs, held } = this.#parts;
    const nowMs = performance.now();
    this.#reportAtMs ??= nowMs + operationBounds.sessionLeaderWaitMs;
    const isReportDue = nowMs >= this.#reportAtMs;
    const mayHold = nowMs - this.#beganAtMs < Math.min(holdMs, operationBounds.quorumHoldMaxMs);
    if (failure.code !== "NO_QUORUM" || (isReportDue && !mayHold)) {
      failed(failure);
      return;
    }
    if (isReportDue && isWanted()) {
      this.#isHeld = true;
      this.#reportAtMs = nowMs + operationBounds.sessionLeaderWaitMs;
      held(operationBounds.sessionLeaderWaitMs);
    }
    const retryMs = this.#isHeld ? operationBounds.quorumHoldRetryMs : operationBounds.sessionLeaderRetryMs;
    setTimeout(() => {
      if (isWanted()) this.#resume(id);
    }, retryMs);
  }
}

function sanitizeClientInfo({ host, pid, application }: ClientInfo): ClientInfo {
  return { host: printableName(host), pid, application: printableName(application) };
}
