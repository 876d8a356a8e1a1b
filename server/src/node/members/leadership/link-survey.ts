import type { PeerMessage } from "#proto";
import type { Raft } from "../../../raft/index.ts";
import type { Part } from "../../part.ts";
import type { PeerOutbox } from "../../peer-outbox.ts";
import { LinkSamples } from "./link-samples.ts";

/** Milliseconds between two probes of a link. */
const PROBE_INTERVAL_MS = 100;
/** How long a survey continues after the last request for it, in milliseconds. */
const SURVEY_MS = 10_000;
/** Milliseconds between probes of a peer that has never responded. */
const FIRST_PROBE_INTERVAL_MS = 5_000;

type ProbeMessage = Extract<PeerMessage["message"], { case: "linkProbe" | "linkProbeResult" }>;

/** Dependencies of {@link LinkSurvey}. */
export interface LinkSurveyParts {
  readonly self: number;
  readonly raft: Pick<Raft, "configuration" | "isLeader">;
  readonly outbox: Pick<PeerOutbox, "queue">;
  readonly tickMs: number;
}

/**
 * Compares the links of the voters, at the leader's request. The leader alone cannot tell whether its own
 * links or all links are bad, since followers normally exchange no messages.
 *
 * A voter's score is the percentage of late probes on the worst link that it would need for a majority.
 */
export class LinkSurvey implements Part {
  readonly #parts: LinkSurveyParts;
  readonly #links = new Map<number, LinkSamples>();
  /** The scores that the other voters reported. */
  readonly #scores = new Map<number, number>();
  /** The peers that have ever responded to a probe. */
  readonly #capable = new Set<number>();
  /**
   * Counts ticks rather than real time, so that a busy or paused process does not make its own links look
   * bad.
   */
  #clockMs = 0;
  #untilMs = 0;
  #nextProbeMs = 0;
  #nextFirstProbeMs = 0;
  #lastId = 0;

  constructor(parts: LinkSurveyParts) {
    this.#parts = parts;
  }

  /** Starts a survey, or prolongs the current one. */
  request(): void {
    this.#untilMs = this.#clockMs + SURVEY_MS;
  }

  /** The score of a voter, which may be this node; undefined while it is unknown. */
  scoreOf(id: number): number | undefined {
    if (id !== this.#parts.self) return this.#scores.get(id);
    const voters = this.#voters;
    const percents = voters.flatMap((voter) => this.latePercentOf(voter) ?? []);
    return percents.sort((a, b) => a - b)[Math.floor(voters.length / 2) - 1];
  }

  /** The percentage of late probes on this node's link to a voter; undefined while it is unknown. */
  latePercentOf(id: number): number | undefined {
    return this.#links.get(id)?.latePercent(this.#clockMs);
  }

  /** Whether probes are being timed, which needs every tick. */
  get isRunning(): boolean {
    return this.#clockMs < this.#untilMs;
  }

  tick(_nowMs: number, ticks = 1): void {
    this.#clockMs += ticks * this.#parts.tickMs;
    if (!this.isRunning) {
      this.#links.clear();
      this.#scores.clear();
    } else if (this.#clockMs >= this.#nextProbeMs) this.#probe();
  }

  receive(from: number, message: ProbeMessage): void {
    const { self, raft, outbox } = this.#parts;
    if (!this.#voters.includes(from)) return;
    this.#capable.add(from);
    const { id } = message.value;
    if (message.case === "linkProbe") {
      if (message.value.survey && !raft.isLeader) this.request();
      const latePercent = message.value.survey ? this.scoreOf(self) : undefined;
      outbox.queue(from, {
        case: "linkProbeResult",
        value: { id, ...(latePercent !== undefined && { latePercent }) },
      });
      return;
    }
    this.#links.get(from)?.received(id, this.#clockMs);
    const { latePercent } = message.value;
    if (latePercent === undefined) this.#scores.delete(from);
    else this.#scores.set(from, latePercent);
  }

  get #voters(): number[] {
    return this.#parts.raft.configuration.members.flatMap(({ id, role }) => (role === "voter" ? id : []));
  }

  #probe(): void {
    const { self, raft, outbox } = this.#parts;
    const triesAll = this.#clockMs >= this.#nextFirstProbeMs;
    if (triesAll) this.#nextFirstProbeMs = this.#clockMs + FIRST_PROBE_INTERVAL_MS;
    this.#nextProbeMs = this.#clockMs + PROBE_INTERVAL_MS;
    this.#lastId = (this.#lastId + 1) % 2 ** 32;
    for (const voter of this.#voters) {
      if (voter === self || !(triesAll || this.#capable.has(voter))) continue;
      const samples = this.#links.getOrInsertComputed(voter, () => new LinkSamples());
      samples.sent(this.#lastId, this.#clockMs);
      outbox.queue(voter, { case: "linkProbe", value: { id: this.#lastId, survey: raft.isLeader } });
    }
  }
}

/** Scores up to this are good: a loss of about 2 % of the packets. */
export const GOOD_SCORE_MAX = 10;
/** Scores from this on are bad: a loss of about 10 % of the packets. */
export const BAD_SCORE_MIN = 30;
