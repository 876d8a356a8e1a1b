import { numberOf, type Survey } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { moment, span } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { Waiting } from "../parts/waiting.tsx";

const DAY_MS = 86_400_000;
/** How long before its expiry a certificate should be renewed, in milliseconds. */
const SOON_MS = 30 * DAY_MS;

/** Lists the certificates of all nodes, sorted by expiry. */
export function Certificates() {
  const survey = useLoaded(() => call<Survey>("survey"), []);
  const { value } = survey;
  if (value === undefined) return <Waiting of={survey} />;
  const certificates = value.nodes
    .flatMap(({ name, report }) =>
      (report?.certificates ?? []).map(({ port, expiresMs }) => ({ name, port, endMs: numberOf(expiresMs) })),
    )
    .sort((a, b) => a.endMs - b.endMs);
  const silent = value.nodes.filter(({ report }) => report === undefined).map(({ name }) => name);
  return (
    <section aria-label="Certificates">
      {silent.length > 0 && (
        <p class="banner risky">These nodes did not report their certificates: {silent.join(", ")}</p>
      )}
      {certificates.length === 0 ? (
        <p class="nothing">
          No node uses TLS. <code>quorate cert init</code> creates a certificate authority.
        </p>
      ) : (
        <Table label="Certificate expiry" columns={["Node", "Port", "Expires", "Remaining"]}>
          {certificates.map(({ name, port, endMs }) => {
            const left = endMs - Date.now();
            const severity = left <= 0 ? "wrong" : left < SOON_MS ? "risky" : "";
            return (
              <tr key={`${name} ${port}`}>
                <td>{name}</td>
                <td>{port}</td>
                <td>{moment(endMs)}</td>
                <td>
                  <span class={`badge ${severity}`}>{left <= 0 ? "expired" : span(left)}</span>
                </td>
              </tr>
            );
          })}
        </Table>
      )}
    </section>
  );
}
