import type { InstanceDetails } from "@quorate/common/recipes/service-instances";
import type { Found, Me } from "../api/messages.js";
import { call } from "../api/request.js";
import { KeyLink } from "../parts/key-link.js";
import { NoMatch, useFilter } from "../parts/use-filter.js";
import { useLoaded } from "../parts/use-loaded.js";
import { Waiting } from "../parts/waiting.js";
import { EmptyState } from "./empty-state.js";
import { IncompleteNotice } from "./incomplete-notice.js";
import { useClients } from "./use-clients.js";
import { useFound } from "./use-found.js";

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
  const found = useFound<Service>("services", me, POLL_MS);
  // Any directory can be a service, even one that the search does not recognize.
  const path = /^(?:\/[^/]+)+/.exec(filter.text)?.[0];
  const named = useLoaded(
    async () =>
      path === undefined ? undefined : await call<Found<Service>>("services", { path, exact: true }),
    [path],
    path === undefined ? undefined : POLL_MS,
  );
  const byPath = new Map(
    [found, named].flatMap(({ value }) => value?.found ?? []).map((each) => [each.path, each]),
  );
  const services = [...byPath.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
  const clientOf = useClients(services.flatMap(({ instances }) => instances.map(({ leaseId }) => leaseId)));
  if (found.value === undefined) return <Waiting of={found} />;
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
      {found.problem !== undefined && <Waiting of={found} />}
      {cards.length === 0 && filter.text !== "" && <NoMatch />}
      {cards.length === 0 && filter.text === "" && (
        <EmptyState me={me} none="No instances are registered">
          Try <code>npx quorate service register /services/web 127.0.0.1:8080</code>
        </EmptyState>
      )}
      <ul class="cards">{cards}</ul>
      <IncompleteNotice isAll={found.value.isAll} />
    </>
  );
}
