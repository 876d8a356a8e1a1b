import { useEffect, useRef, useState } from "preact/hooks";
import { type Me, numberOf, type Survey } from "../api/messages.js";
import { ask, SILENCE } from "../api/request.js";
import { Advice } from "../parts/advice.js";
import { count, counted, moment } from "../parts/quantity.js";
import { Sparkline } from "../parts/sparkline.js";
import { useLoaded } from "../parts/use-loaded.js";
import { findingsOf } from "./findings.js";
import { type MemberAction, MemberActionDialog } from "./member-action.js";
import { Members } from "./members.js";
import { type Rate, rateBetween, type Totals, totalsOf } from "./rates.js";

/** Milliseconds between looks at all nodes, and how many of them the page remembers: five minutes. */
const LOOK_MS = 3_000;
const RATES_KEPT = 100;

/** Who is in the cluster, who leads, how it fares, and what is wrong. */
export function ClusterPage({ me }: { readonly me: Me }) {
  const { value: survey, problem, reload } = useLoaded(() => ask<Survey>("survey"), [], LOOK_MS);
  const [action, setAction] = useState<MemberAction | undefined>();
  const rates = useRates(survey);
  const mayChange = me.administrator === true && me.readOnly !== true;
  if (survey === undefined) {
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Asking all nodes…"}</p>;
  }
  const { nodes } = survey;
  const findings = findingsOf(nodes);
  const leader = nodes.find(({ status }) => status?.role === "ROLE_LEADER");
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
            Add a member…
          </button>
        )}
      </header>
      <p class="summary">
        {leader === undefined ? "No node leads" : <strong>{leader.name} leads</strong>}
        {began !== undefined && ` since ${moment(numberOf(began.timeMs))}`}
        {status !== undefined &&
          `, term ${status.term ?? 0}, revision ${count(numberOf(status.revision))}, ${counted(numberOf(status.keyCount), "key")}, ${counted(numberOf(status.leaseCount), "lease")}`}
      </p>
      {problem !== undefined && problem !== SILENCE && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {mayChange && (
        <section class="card rates" aria-label="Load">
          <Sparkline
            label="Operations a second"
            values={rates.map(({ perSecond }) => perSecond)}
            latest={
              latest === undefined
                ? "…"
                : latest.perSecond < 10
                  ? latest.perSecond.toFixed(1)
                  : count(Math.round(latest.perSecond))
            }
          />
          <Sparkline
            label="99 of 100 take up to"
            values={rates.map(({ slowMs = 0 }) => slowMs)}
            latest={latest?.slowMs === undefined ? "–" : `${latest.slowMs} ms`}
          />
        </section>
      )}
      <Members members={nodes} mayChange={mayChange} act={setAction} />
      <section aria-labelledby="findings">
        <h2 id="findings">Findings</h2>
        {findings.length === 0 ? (
          <p class="banner fine">Nothing is wrong, as far as this node can tell.</p>
        ) : (
          <ul class="findings">
            {findings.map((finding) => (
              <li key={`${finding.node} ${finding.problem}`} class={finding.severity}>
                <span class={`badge ${finding.severity}`}>{finding.severity}</span>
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
          <h2 id="leaders">Changes of leader</h2>
          <ol class="timeline">
            {leaderships.map(({ timeMs, term, leader: name, reason }) => (
              <li key={`${term} ${timeMs}`}>
                <time>{moment(numberOf(timeMs))}</time>
                <p>
                  <strong>{name || "nobody"}</strong> in term {term ?? 0}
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

/** What the cluster did between the latest looks at it. */
function useRates(survey: Survey | undefined): readonly Rate[] {
  const before = useRef<Totals | undefined>(undefined);
  const [rates, setRates] = useState<readonly Rate[]>([]);
  useEffect(() => {
    if (survey === undefined) return;
    const now = totalsOf(survey.nodes, performance.now());
    const { current } = before;
    before.current = now;
    if (current !== undefined) setRates((kept) => [...kept, rateBetween(current, now)].slice(-RATES_KEPT));
  }, [survey]);
  return rates;
}
