import { useState } from "preact/hooks";
import { formatClient } from "#common/client-info";
import { type Lease, type Me, numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { count, counted, span } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { NoMatch, useFilter } from "../parts/use-filter.tsx";
import { Waiting } from "../parts/waiting.tsx";
import { useSessions } from "./use-sessions.tsx";

/** Maximum number of keys shown in the confirmation dialog. The session list returns no more per session. */
const PREVIEWED_KEYS = 50;

const OTHERS = "Only administrators see those of other users.";

/** Lists sessions and leases with their owners, remaining TTLs and keys. */
export function Sessions({ me }: { readonly me: Me }) {
  const holdings = useSessions();
  const { value, reload, pager } = holdings;
  const [ended, setEnded] = useState<Lease | undefined>();
  const filter = useFilter(
    pager === false ? "Filter sessions" : "Filter the sessions on this page",
    "ID, user, host, application, address or key",
  );
  if (value === undefined) return <Waiting of={holdings} />;
  const seesAll = me.administrator === true;
  if (value.leases.length === 0 && pager === false) {
    const none = seesAll ? "There are no sessions or leases." : `You have no sessions or leases. ${OTHERS}`;
    return <p class="nothing">{none}</p>;
  }
  const hasUsers = value.leases.some(({ user }) => user !== "");
  const shown = value.leases.filter(({ leaseId, user, client, address, paths }) =>
    filter.matches(leaseId, user, formatClient(client), address, ...paths),
  );
  const revoke = async (lease: Lease): Promise<void> => {
    const request = { leaseId: lease.leaseId, keys: true, limit: Math.max(1, lease.paths.length) };
    const { paths = [], keyCount = "0" } = await call<Partial<Lease>>("Lease/timeToLive", request);
    if (numberOf(keyCount) > numberOf(lease.keyCount) || paths.some((path) => !lease.paths.includes(path))) {
      const now = await call<Partial<Lease>>("Lease/timeToLive", { ...request, limit: PREVIEWED_KEYS });
      setEnded({ ...lease, paths: now.paths ?? [], keyCount: now.keyCount ?? "0" });
      throw new Error("Its keys changed after the preview, so it was not revoked. Review the updated list.");
    }
    await call("Lease/revoke", { leaseId: lease.leaseId });
    reload();
  };
  return (
    <>
      {filter.field}
      {holdings.problem !== undefined && <Waiting of={holdings} />}
      <Table
        isStacked
        label="Sessions and leases"
        columns={["ID", ...(hasUsers ? ["User"] : []), "Client", "Remaining TTL", "Keys", ""]}
      >
        {shown.map((lease) => {
          const left = numberOf(lease.remainingMs);
          return (
            <tr key={lease.leaseId}>
              <td class="who">{lease.leaseId}</td>
              {hasUsers && <td>{lease.user}</td>}
              <td class="who">
                {lease.client !== undefined && <p>{formatClient(lease.client)}</p>}
                <p class="hint">
                  {lease.session !== true
                    ? "lease (no session)"
                    : (lease.address ?? "connection unknown") || "disconnected"}
                </p>
              </td>
              <td class="left">
                <progress
                  max={numberOf(lease.grantedTtlMs)}
                  value={left}
                  aria-label={`Remaining TTL of ${lease.leaseId}`}
                />
                {span(left)}
              </td>
              <td>
                <details>
                  <summary>{counted(numberOf(lease.keyCount), "key")}</summary>
                  <Paths lease={lease} />
                </details>
              </td>
              <td class="actions">
                <ChangeButton onClick={() => setEnded(lease)}>Revoke…</ChangeButton>
              </td>
            </tr>
          );
        })}
      </Table>
      {shown.length === 0 &&
        (pager === false ? <NoMatch /> : <p class="nothing">Nothing on this page matches the filter.</p>)}
      {!seesAll && <p class="hint">{OTHERS}</p>}
      {pager}
      {ended !== undefined && (
        <Confirm
          title={`Revoke ${ended.session === true ? "session" : "lease"} ${ended.leaseId}`}
          result={`Revoked ${ended.leaseId}.`}
          action="Revoke"
          isDangerous
          run={() => revoke(ended)}
          close={() => setEnded(undefined)}
        >
          <p>
            {ended.session === true &&
              `${formatClient(ended.client) || "Its client"} loses the session, and must open a new one. `}
            {ended.paths.length === 0
              ? "It has no keys."
              : "Its keys are deleted immediately, which ends their locks, leaderships and registrations:"}
          </p>
          {ended.paths.length > 0 && <Paths lease={ended} />}
          {ended.session === true && (
            <p>
              A client that is still running opens a new session at once. It then registers its service
              instances again, and resumes work such as jobs and partitions. To remove those for good, stop
              its process.
            </p>
          )}
        </Confirm>
      )}
    </>
  );
}

function Paths({ lease: { paths, keyCount } }: { readonly lease: Lease }) {
  return (
    <ul class="paths">
      {paths.map((path) => (
        <li key={path}>
          <KeyLink path={path} />
        </li>
      ))}
      {numberOf(keyCount) > paths.length && <li>and {count(numberOf(keyCount) - paths.length)} more</li>}
    </ul>
  );
}
