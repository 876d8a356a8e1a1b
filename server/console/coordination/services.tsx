import type { InstanceDetails } from "#common/recipes/service-instances";
import type { Me } from "../api/messages.ts";
import { KeyLink } from "../parts/key-link.tsx";
import { useFilter } from "../parts/use-filter.tsx";
import { SearchSummary } from "./search-summary.tsx";
import { useClients } from "./use-clients.ts";
import { useFound } from "./use-found.ts";

/** Milliseconds between updates. */
const POLL_MS = 3_000;

const badges = { up: "leader", draining: "risky", unhealthy: "wrong" } as const;

interface Instance extends InstanceDetails {
  readonly id: string;
  readonly leaseId: string;
}

interface Service {
  readonly path: string;
  readonly instances: readonly Instance[];
  /** Whether the service has more keys than were read. */
  readonly more: boolean;
}

/** The instances of services, with their health. */
export function Services({ me }: { readonly me: Me }) {
  const filter = useFilter(
    "Filter services",
    "Service, address, status, host or application; or the /path of a service",
  );
  const found = useFound<Service>("services", me, filter.text, POLL_MS);
  const services = found.value?.found ?? [];
  const clientOf = useClients(services.flatMap(({ instances }) => instances.map(({ leaseId }) => leaseId)));
  const detailsOf = ({ id, metadata, leaseId }: Instance): string =>
    [clientOf(leaseId), `ID ${id}`, ...Object.entries(metadata).map((pair) => pair.join("="))]
      .filter(Boolean)
      .join(", ");
  const cards = services.flatMap(({ path: service, instances, more }) => {
    const shown = instances.filter((each) =>
      filter.matches(service, each.address, each.status, each.reason, detailsOf(each)),
    );
    if (shown.length === 0) return [];
    return (
      <li key={service} class="card">
        <header>
          <h2>
            <KeyLink path={service} />
          </h2>
          <span class="hint">
            {instances.filter(({ status }) => status === "up").length} of {instances.length} up
          </span>
        </header>
        <ul class="instances">
          {shown.map((instance) => (
            <li key={instance.id}>
              <span class={`badge ${badges[instance.status]}`}>{instance.status}</span>
              <span class="who">
                <span class="name">{instance.address}</span> <span class="hint">{detailsOf(instance)}</span>
              </span>
              {instance.reason !== undefined && <span class="problem">{instance.reason}</span>}
            </li>
          ))}
        </ul>
        {more && (
          <p class="hint">
            <code>quorate service ls</code> lists the remaining instances.
          </p>
        )}
      </li>
    );
  });
  return (
    <>
      {filter.field}
      <SearchSummary
        me={me}
        search={found}
        filter={filter.text}
        shown={cards.length}
        none="No instances are registered"
      >
        Try <code>npx quorate service register /services/web 127.0.0.1:8080</code>
      </SearchSummary>
      <ul class="cards">{cards}</ul>
    </>
  );
}
