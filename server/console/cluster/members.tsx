import { type Member, numberOf } from "../api/messages.ts";
import { bytes, count, counted, span } from "../parts/quantity.ts";
import type { MemberAction } from "./member-action.tsx";

interface MembersProps {
  readonly members: readonly Member[];
  readonly mayChange: boolean;
  readonly act: (action: MemberAction) => void;
}

/** The members, each with its status and actions. */
export function Members({ members, mayChange, act }: MembersProps) {
  return (
    <ul class="members">
      {members.map((member) => (
        <MemberCard key={member.name} member={member} members={members} mayChange={mayChange} act={act} />
      ))}
    </ul>
  );
}

function MemberCard({ member, members, mayChange, act }: MembersProps & { readonly member: Member }) {
  const { name, status, report, learner = false, clientEndpoint = "", zone } = member;
  const role = roleOf(member, members);
  const hasLeader = members.some((each) => roleOf(each, members) === "leader");
  const lag = lagOf(member, members);
  const facts = [
    ["Term", status?.term],
    ["Revision", status && count(numberOf(status.revision))],
    ["Lag", status && (lag === 0 ? "none" : counted(lag, "entry", "entries"))],
    ["Version", status?.version],
    ["Zone", zone],
    ["Memory", report?.memoryBytes && bytes(numberOf(report.memoryBytes))],
    ["Disk free", report?.diskFreeBytes && bytes(numberOf(report.diskFreeBytes))],
    ["Sessions", report && count(numberOf(report.sessionStreams))],
    ["Watches", status && count(numberOf(status.watchCount))],
    ["Uptime", report?.uptimeMs && span(numberOf(report.uptimeMs))],
  ].filter((fact): fact is [string, string] => fact[1] !== undefined && fact[1] !== "");
  return (
    <li class={`card member ${role}`}>
      <header>
        <h2>{name}</h2>
        <span class={`badge ${role}`}>{role}</span>
      </header>
      <p class="endpoint">{clientEndpoint || "has not finished joining"}</p>
      <dl class="facts">
        {facts.map(([title, fact]) => (
          <div key={title}>
            <dt>{title}</dt>
            <dd>{fact}</dd>
          </div>
        ))}
      </dl>
      {mayChange && (
        <div class="actions">
          {!learner && role !== "leader" && status !== undefined && hasLeader && (
            <button type="button" onClick={() => act({ kind: "lead", member })}>
              Transfer leadership…
            </button>
          )}
          {learner && (
            <button type="button" onClick={() => act({ kind: "promote", member })}>
              Promote…
            </button>
          )}
          {role === "unreachable" && clientEndpoint !== "" && hasLeader && (
            <button type="button" onClick={() => act({ kind: "replace", member })}>
              Replace…
            </button>
          )}
          {members.length > 1 && (
            <button type="button" onClick={() => act({ kind: "remove", member })}>
              Remove…
            </button>
          )}
        </div>
      )}
    </li>
  );
}

function roleOf({ status, learner = false, isUnknown = false }: Member, members: readonly Member[]): string {
  if (status === undefined) return isUnknown ? "unknown" : "unreachable";
  const hasOldTerm = members.some((other) => numberOf(other.status?.term) > numberOf(status.term));
  if (status.role === "ROLE_LEADER" && hasOldTerm) return "deposed";
  if (learner) return "learner";
  return (status.role ?? "ROLE_FOLLOWER").replace("ROLE_", "").toLowerCase();
}

/** Returns the number of log entries by which a member lags behind the most advanced one. */
function lagOf({ status }: Member, members: readonly Member[]): number {
  const committed = Math.max(0, ...members.map((each) => numberOf(each.status?.commitIndex)));
  return Math.max(0, committed - numberOf(status?.appliedIndex));
}
