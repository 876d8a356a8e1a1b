import { useRef, useState } from "preact/hooks";
import { type Finding, severityLabels, worstFirst } from "#common/health/finding";
import { type Me, type Member, numberOf, type Survey } from "../api/messages.ts";
import { call, NO_RESPONSE } from "../api/request.ts";
import { Advice } from "../parts/advice.tsx";
import { Alert } from "../parts/alert.tsx";
import { count, counted, moment } from "../parts/quantity.ts";
import { Sparkline } from "../parts/sparkline.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { findingsOf, leadershipIn, withoutLostLeader } from "./findings.ts";
import { type MemberAction, MemberActionDialog } from "./member-action.tsx";
import { Members } from "./members.tsx";
import { type Rate, rateBetween, type Totals, totalsOf } from "./rates.ts";

/**
 * The interval between polls of the members in milliseconds, and the samples per chart (five minutes' worth).
 */
const POLL_MS = 3_000;
const RATES_KEPT = 100;
/** The interval between checks of the store, in milliseconds. Each reads the names of many keys. */
const STORE_POLL_MS = 30_000;

/** The members, the leader, the load and the health of the cluster. */
export function ClusterPage({ me }: { readonly me: Me }) {
  const { value: survey, problem, reload, rates } = useSurvey();
  const store = useLoaded(() => call<{ findings: readonly Finding[] }>("findings"), [], STORE_POLL_MS);
  const [action, setAction] = useState<MemberAction | undefined>();
  const mayChange = me.administrator === true && me.readOnly !== true;
  if (survey === undefined) {
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Loading…"}</p>;
  }
  const isCurrent = problem === undefined;
  // If the last survey is stale, do not show its statuses as current.
  const nodes = isCurrent
    ? survey.nodes
    : survey.nodes.map(({ status: _, report: __, ...member }): Member => ({ ...member, isUnknown: true }));
  const leadership = leadershipIn(nodes);
  // As in `quorate doctor`, the store is checked only while the cluster serves.
  const isStoreChecked = store.value !== undefined && store.problem === undefined;
  const ofStore = leadership.state === "led" && isStoreChecked ? store.value.findings : [];
  const findings = isCurrent ? worstFirst([...findingsOf(nodes), ...ofStore]) : [];
  const leader = nodes.find(({ name }) => leadership.state === "led" && name === leadership.leader);
  const latest = rates.at(-1);
  const status = leader?.status ?? nodes.find((node) => node.name === survey.own)?.status;
  const leaderships = nodes.find((node) => node.name === survey.own)?.report?.leaderships ?? [];
  const began = leaderships.find((each) => each.leader === leader?.name && each.term === status?.term);
  return (
    <div class="page">
      <header class="title">
        <h1>Cluster</h1>
        {mayChange && (
          <button type="button" onClick={() => setAction({ kind: "add" })}>
            Add member…
          </button>
        )}
      </header>
      <p class="summary">
        <strong>
          {leadership.state === "led"
            ? `Leader: ${leadership.leader}`
            : isCurrent
              ? "No leader"
              : "Leader unknown"}
        </strong>
        {leadership.state === "led" && !leadership.isReachable && " (as reported by the other nodes)"}
        {began !== undefined && ` since ${moment(numberOf(began.timeMs))}`}
        {status !== undefined &&
          `, term ${status.term ?? 0}, revision ${count(numberOf(status.revision))}, ${counted(numberOf(status.keyCount), "key")}, ${counted(numberOf(status.leaseCount), "lease")}`}
      </p>
      {problem !== NO_RESPONSE && <Alert problem={problem} />}
      {mayChange && (
        <section class="card rates" aria-label="Load">
          <Sparkline
            label="Operations per second"
            values={rates.map(({ perSecond }) => perSecond)}
            latest={
              latest?.perSecond === undefined
                ? "no data"
                : latest.perSecond < 10
                  ? latest.perSecond.toFixed(1)
                  : count(Math.round(latest.perSecond))
            }
          />
          <Sparkline
            label="p99 latency"
            values={rates.map(({ p99Ms }) => p99Ms)}
            latest={latest?.p99Ms === undefined ? "no data" : `${latest.p99Ms} ms`}
          />
        </section>
      )}
      <Members members={nodes} mayChange={mayChange} act={setAction} />
      <section aria-labelledby="findings">
        <h2 id="findings">Findings</h2>
        {!isCurrent && <p class="hint">The health of the cluster is unknown.</p>}
        {isCurrent && leadership.state === "led" && !isStoreChecked && (
          <p class="hint">
            {store.problem === undefined
              ? "Checking jobs, queues and partitions…"
              : `Jobs, queues and partitions could not be checked: ${store.problem}`}
          </p>
        )}
        {isCurrent && isStoreChecked && findings.length === 0 && (
          <p class="banner fine">No problems found.</p>
        )}
        {findings.length > 0 && (
          <ul class="findings">
            {findings.map((finding) => (
              <li key={`${finding.node} ${finding.problem}`} class={finding.severity}>
                <span class={`badge ${finding.severity}`}>{severityLabels[finding.severity]}</span>
                <div>
                  <p>
                    {finding.node !== null && <strong>{finding.node}: </strong>}
                    {finding.problem}
                  </p>
                  <p class="hint">
                    <Advice text={finding.advice} />
                  </p>
                </div>
              </li>
            ))}
          </ul>
        )}
      </section>
      {leaderships.length > 0 && (
        <section aria-labelledby="leaders">
          <h2 id="leaders">Leader changes</h2>
          <ol class="timeline">
            {leaderships.map(({ timeMs, term, leader: name, reason }) => (
              <li key={`${term} ${timeMs}`}>
                <time>{moment(numberOf(timeMs))}</time>
                <p>
                  <strong>{name || "No leader"}</strong> in term {term ?? 0}
                  {reason !== undefined && <span class="hint">: {reason}</span>}
                </p>
              </li>
            ))}
          </ol>
        </section>
      )}
      {action !== undefined && (
        <MemberActionDialog
          action={action}
          members={nodes}
          done={reload}
          close={() => setAction(undefined)}
        />
      )}
    </div>
  );
}

/**
 * Polls the status of all members, and computes the load from their counters. No load is recorded during an
 * outage.
 */
function useSurvey() {
  const before = useRef<Totals | undefined>(undefined);
  const [rates, setRates] = useState<readonly Rate[]>([]);
  const sample = (nodes: readonly Member[]): void => {
    const now = totalsOf(leadershipIn(nodes).state === "led" ? nodes : [], performance.now());
    const { current } = before;
    before.current = now;
    if (current !== undefined) setRates((kept) => [...kept, rateBetween(current, now)].slice(-RATES_KEPT));
  };
  const loaded = useLoaded(
    async () => {
      let survey: Survey | undefined;
      try {
        survey = withoutLostLeader(await call<Survey>("survey"));
        return survey;
      } finally {
        sample(survey?.nodes ?? []);
      }
    },
    [],
    POLL_MS,
  );
  return { ...loaded, rates };
}
