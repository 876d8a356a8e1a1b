import type { Metadata } from "@grpc/grpc-js";
import { grpcServiceDefinition, type SessionHello, SessionService } from "@quorate/proto";
import { bounds } from "../../bounds.js";
import type { Failure } from "../../node/failure.js";
import type { Node } from "../../node/node.js";
import { sessionless } from "../../node/requests/proposals.js";
import { isProblem, type Problem, problemOf, RequestError } from "../../operations/errors.js";
import { checkedGrant } from "../../operations/limits/mutation-bounds.js";
import type { Audit } from "../../operations/observers/audit.js";
import type { Client } from "../../operations/origin.js";
import { expired, noSecret, refusalOfSecret } from "../../operations/session-secret.js";
import { secretIn } from "../grpc/credentials.js";
import { problemOfHistory } from "./history-binding.js";
import type { LostRevisions } from "./lost-revisions.js";
import { toSessionId } from "./requests.js";

const CONNECT_PATH = grpcServiceDefinition(SessionService).connect.path;

/** The parts of a node that opening a session needs. */
export type OpeningNode = Pick<Node, "machine" | "read" | "renewLeases" | "submit" | "submitBody">;

/** What opening a session needs. */
export interface SessionOpeningParts {
  readonly node: OpeningNode;
  /** Who asks. */
  readonly client: Pick<Client, "user" | "address" | "limiter">;
  readonly audit: Audit | undefined;
  readonly lostRevisions: LostRevisions;
  /** Whether the client still waits for the session. */
  readonly isWanted: () => boolean;
  /** The stream carries this session from now on. `ttlMs` is its TTL, in milliseconds. */
  readonly opened: (id: number, ttlMs: number) => void;
  readonly failed: (problem: Problem) => void;
}

/** Opens a new session on a stream, or resumes an existing one. */
export class SessionOpening {
  readonly #parts: SessionOpeningParts;
  #secret = noSecret;
  /** The newest revision that the client has seen of this history. */
  #seenRevision = 0;
  /** When resuming the session first failed, in monotonic milliseconds. */
  #leaderlessSinceMs: number | undefined;

  constructor(parts: SessionOpeningParts) {
    this.#parts = parts;
  }

  /** `metadata` is that of the stream. */
  begin(hello: SessionHello, metadata: Metadata): void {
    const { node, failed } = this.#parts;
    // Checked before the session is looked up: in another history its id may belong to another session.
    const problem = problemOfHistory(node, hello.historyId);
    if (problem !== undefined) {
      failed(problem);
      return;
    }
    try {
      this.#secret = secretIn(metadata);
      if (hello.historyId !== "") this.#seenRevision = Number(hello.seenRevision);
      const resumed = toSessionId(hello.sessionId);
      if (resumed === 0) this.#open(hello.ttlMs);
      else this.#resume(resumed);
    } catch (thrown) {
      failed(problemOf(thrown));
    }
  }

  #open(ttlMs: bigint): void {
    const { node, client, isWanted, opened, failed } = this.#parts;
    const { user, limiter } = client;
    const { hash: secretHash } = this.#secret;
    const granted = checkedGrant({
      kind: "grant",
      ttlMs: ttlMs === 0n ? bounds.sessionTtlDefaultMs : Number(ttlMs),
      lease: 0,
      session: true,
    });
    const grant = secretHash === "" ? granted : { ...granted, secretHash };
    const refusal = node.machine.auth.refusalOfMore(user, grant, false) ?? limiter.begin();
    if (refusal !== undefined) {
      failed(refusal);
      return;
    }
    node.submit(sessionless(grant, undefined, user), (outcome) => {
      limiter.end();
      if (outcome.kind === "grant") {
        const lost = this.#problemOfRevisions();
        // If the client gave up meanwhile, it never learned of the session, and nobody else could end it
        // before its TTL.
        if (isWanted() && lost === undefined) opened(Number(outcome.lease), outcome.ttlMs);
        else node.submitBody({ kind: "revoke", lease: outcome.lease }, undefined, () => undefined);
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
        const stranger =
          machine.auth.refusalOfLease(client.user, id) ?? refusalOfSecret(session, this.#secret);
        if (stranger !== undefined) this.#refuse(id, stranger);
        else this.#renew(id);
      }
    }, true);
  }

  /** To be called once this node's state is as new as the request. */
  #problemOfRevisions(): Problem | undefined {
    const { node, lostRevisions } = this.#parts;
    return lostRevisions.problemOf(node.machine, this.#seenRevision);
  }

  #refuse(id: number, problem: Problem): void {
    const { audit, client, failed } = this.#parts;
    audit?.refused(CONNECT_PATH, client.user, client.address, problem, [`lease ${id}`]);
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
   * During an election nobody can tell whether the session is still alive. The client waits here and is
   * served as soon as there is a leader, instead of asking all nodes over and over. It does not wait for
   * long, since other nodes may have a leader.
   */
  #resumeLater(id: number, failure: Failure): void {
    const { isWanted, failed } = this.#parts;
    const nowMs = performance.now();
    this.#leaderlessSinceMs ??= nowMs;
    const waitedMs = nowMs - this.#leaderlessSinceMs;
    if (failure.code !== "NO_QUORUM" || waitedMs >= bounds.sessionLeaderWaitMs) failed(failure);
    else {
      setTimeout(() => {
        if (isWanted()) this.#resume(id);
      }, bounds.sessionLeaderRetryMs);
    }
  }
}
