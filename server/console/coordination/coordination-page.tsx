import type { Me } from "../api/messages.ts";
import { Tabs } from "../parts/tabs.tsx";
import { Configurations } from "./configurations.tsx";
import { Jobs } from "./jobs.tsx";
import { Locks } from "./locks.tsx";
import { Queues } from "./queues.tsx";
import { Services } from "./services.tsx";
import { Sessions } from "./sessions.tsx";
import { WorkGroups } from "./work-groups.tsx";

const titles = {
  locks: "Locks and elections",
  sessions: "Sessions",
  services: "Services",
  configurations: "Configurations",
  work: "Worker groups",
  queues: "Queues",
  jobs: "Jobs",
};

/** The page for locks, sessions, services, queues and the other recipes. */
export function CoordinationPage({ tab, me }: { readonly tab: string; readonly me: Me }) {
  const current = Object.hasOwn(titles, tab) ? tab : "locks";
  return (
    <div class="page">
      <header class="title">
        <h1>Coordination</h1>
      </header>
      <Tabs page="coordination" titles={titles} current={current} />
      {current === "locks" && <Locks me={me} />}
      {current === "sessions" && <Sessions me={me} />}
      {current === "services" && <Services me={me} />}
      {current === "configurations" && <Configurations me={me} />}
      {current === "work" && <WorkGroups me={me} />}
      {current === "queues" && <Queues me={me} />}
      {current === "jobs" && <Jobs me={me} />}
    </div>
  );
}
