import type { Me } from "../api/messages.js";
import { addressOf } from "../frame/route.js";
import { Waiting } from "../parts/waiting.js";
import { servicesIn } from "./contenders.js";
import { NothingHere } from "./nothing-here.js";
import { useHoldings } from "./use-holdings.js";

const badges: Readonly<Record<string, string>> = { up: "leader", draining: "risky", unhealthy: "wrong" };

/** The instances of services, and how they are. */
export function Services({ me }: { readonly me: Me }) {
  const holdings = useHoldings(me, "services");
  const { value, pager } = holdings;
  if (value === undefined) return <Waiting of={holdings} />;
  const services = [...servicesIn(value.entries)];
  if (services.length === 0) {
    return (
      <NothingHere me={me} none="No instance is registered">
        Try <code>npx quorate service register /services/web 127.0.0.1:8080</code>
      </NothingHere>
    );
  }
  return (
    <>
      <ul class="cards">
        {services.map(([service, instances]) => (
          <li key={service} class="card">
            <header>
              <h2>
                <a href={addressOf("keys", service)}>{service}</a>
              </h2>
              <span class="hint">
                {instances.filter(({ status }) => status === "up").length} of {instances.length} up
              </span>
            </header>
            <ul class="instances">
              {instances.map(({ entry, id, address, status, metadata }) => (
                <li key={entry.path}>
                  <span class={`badge ${badges[status] ?? ""}`}>{status}</span>
                  <span class="who">
                    <span class="name">{address}</span>{" "}
                    <span class="hint">{[id, metadata].filter(Boolean).join(", ")}</span>
                  </span>
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
      {pager}
    </>
  );
}
