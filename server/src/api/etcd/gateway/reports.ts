import type { Callers } from "../../../operations/auth/callers.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Alarms } from "../cluster/alarms.ts";
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from "../etcd-version.ts";

interface Report {
  readonly status: number;
  /** JSON, or plain text. */
  readonly body: object | string;
}

type ReportingNode = Pick<NodeInfo, "readiness" | "leader" | "isLearner">;

/** Maps the etcd name of each health check to its failure reason, or to "" if it passes. */
type Checks = Readonly<Record<string, string>>;

/** etcd's unauthenticated GET endpoints. */
export class Reports {
  readonly #node: ReportingNode;
  readonly #alarms: Pick<Alarms, "members">;
  readonly #callers: Pick<Callers, "unreadyReason">;

  constructor(node: ReportingNode, alarms: Pick<Alarms, "members">, callers: Pick<Callers, "unreadyReason">) {
    this.#callers = callers;
    this.#alarms = alarms;
    this.#node = node;
  }

  find(path: string, query: URLSearchParams): Report | undefined {
    if (path === "/version") {
      const cluster = ETCD_CLUSTER_VERSION;
      return { status: 200, body: { etcdserver: ETCD_VERSION, etcdcluster: cluster, storage: cluster } };
    }
    if (path === "/health")
      return this.#health(query.get("serializable") === "true", query.getAll("exclude"));
    const [, probe, only] = /^\/(livez|readyz)(?:\/(\w+))?$/.exec(path) ?? [];
    if (probe === undefined) return undefined;
    // Neither liveness nor readiness fails for lack of space: restarting the node or taking it out of service
    // would free none.
    return probed(probe === "livez" ? { serializable_read: "" } : this.#readiness(), only, query);
  }

  #health(isOnlyAlive: boolean, excluded: readonly string[]): Report {
    const isFull = this.#alarms.members.length > 0 && !excluded.includes("NOSPACE");
    const absence = this.#node.leader === 0 ? "RAFT NO LEADER" : this.#unreadyReason;
    const reason = !isOnlyAlive && this.#unreadyReason !== "" ? absence : isFull ? "ALARM NOSPACE" : "";
    return { status: reason === "" ? 200 : 503, body: { health: String(reason === ""), reason } };
  }

  /** Why the node serves no client; "" if it does. */
  get #unreadyReason(): string {
    const { readiness } = this.#node;
    if (!readiness.ready) return readiness.reason;
    return this.#callers.unreadyReason ?? "";
  }

  #readiness(): Checks {
    return {
      // This check always passes, because a node stops as soon as it detects that its state has diverged.
      data_corruption: "",
      serializable_read: "",
      linearizable_read: this.#unreadyReason,
      non_learner: this.#node.isLearner ? "not supported for learner" : "",
    };
  }
}

/** The response to a probe, for all its checks or `only` one; undefined if there is no such check. */
function probed(checks: Checks, only: string | undefined, query: URLSearchParams): Report | undefined {
  const named = Object.entries(checks).filter(([name]) => only === undefined || name === only);
  if (named.length === 0) return undefined;
  const made = named.filter(([name]) => !query.getAll("exclude").includes(name));
  const lines = made.map(([name, why]) => (why === "" ? `[+]${name} ok\n` : `[-]${name} failed: ${why}\n`));
  if (made.some(([, why]) => why !== "")) return { status: 503, body: `${lines.join("")}\n` };
  return { status: 200, body: `${query.has("verbose") ? lines.join("") : ""}ok\n` };
}
