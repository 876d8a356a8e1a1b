import type { ClientEvent } from "../observation.ts";
import { violated } from "./violation.ts";

type SessionEvent = Extract<ClientEvent, { kind: "sessionState" }>;
type State = SessionEvent["state"];

const followers: Readonly<Record<State, readonly State[]>> = {
  connected: ["suspended", "expired", "closed"],
  suspended: ["resumed", "expired", "closed"],
  resumed: ["suspended", "expired", "closed"],
  expired: ["closed"],
  closed: [],
};

/**
 * SESSION: a session connects once, then alternates between suspended and resumed until it expires or is
 * closed. It never resumes after that. No state is reported twice in a row.
 */
export class SessionStates {
  readonly #states = new Map<number, State>();
  #expired = 0;

  /** Number of sessions whose expiry was reported to the client. */
  get expired(): number {
    return this.#expired;
  }

  event({ session, state, client }: SessionEvent): void {
    const before = this.#states.get(session);
    const isFirst = before === undefined;
    if (isFirst ? state !== "connected" : !followers[before].includes(state)) {
      violated("SESSION", `session ${session} went from ${before ?? "nothing"} to ${state}`, {
        session,
        client,
        before,
        state,
      });
    }
    this.#states.set(session, state);
    if (state === "expired") this.#expired += 1;
  }
}
