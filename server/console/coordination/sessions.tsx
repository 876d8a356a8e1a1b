import { useState } from "preact/hooks";
import { type Lease, type Me, numberOf } from "../api/messages.js";
import { ask } from "../api/request.js";
import { addressOf } from "../frame/route.js";
import { ChangeButton } from "../parts/change-button.js";
import { Confirm } from "../parts/dialog.js";
import { count, counted, span } from "../parts/quantity.js";
import { Table } from "../parts/table.js";
import { Waiting } from "../parts/waiting.js";
import { useHoldings } from "./use-holdings.js";

const OTHERS = "Those of other users are shown to administrators only.";

/** Sessions and leases, with whose they are, the time that each has left, and its keys. */
export function Sessions({ me }: { readonly me: Me }) {
  const holdings = useHoldings(me);
  const { value, reload, pager } = holdings;
  const [ended, setEnded] = useState<Lease | undefined>();
  if (value === undefined) return <Waiting of={holdings} />;
  const seesAll = me.administrator === true;
  if (value.leases.length === 0) {
    const none = seesAll
      ? "No session is open, and no lease is granted."
      : `You have no session or lease. ${OTHERS}`;
    return <p class="nothing">{none}</p>;
  }
  const hasUsers = value.leases.some(({ user }) => user !== "");
  return (
    <>
      <Table
        label="Sessions and leases"
        columns={["Id", ...(hasUsers ? ["User"] : []), "Client", "Time left", "Keys", ""]}
      >
        {value.leases.map((lease) => {
          const left = numberOf(lease.remainingMs);
          return (
            <tr key={lease.leaseId}>
              <td class="who">{lease.leaseId}</td>
              {hasUsers && <td>{lease.user}</td>}
              <td>{lease.session === true ? lease.address || "away" : "a lease without one"}</td>
              <td class="left">
                <progress
                  max={numberOf(lease.grantedTtlMs)}
                  value={left}
                  aria-label={`Time left of ${lease.leaseId}`}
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
                <ChangeButton onClick={() => setEnded(lease)}>End…</ChangeButton>
              </td>
            </tr>
          );
        })}
      </Table>
      {!seesAll && <p class="hint">{OTHERS}</p>}
      {pager}
      {ended !== undefined && (
        <Confirm
          title={`End ${ended.session === true ? "session" : "lease"} ${ended.leaseId}`}
          action="End it"
          isDangerous
          run={async () => {
            await ask("Lease/revoke", { leaseId: ended.leaseId });
            reload();
          }}
          close={() => setEnded(undefined)}
        >
          <p>
            The program that has it{ended.address !== "" && `, at ${ended.address},`} is told, and must begin
            anew.{" "}
            {ended.paths.length === 0
              ? "It has no keys."
              : "Its keys go at once, and with them every lock, leadership and registration that they stand for:"}
          </p>
          {ended.paths.length > 0 && <Paths lease={ended} />}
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
          <a href={addressOf("keys", path)}>{path}</a>
        </li>
      ))}
      {numberOf(keyCount) > paths.length && <li>and {count(numberOf(keyCount) - paths.length)} more</li>}
    </ul>
  );
}
