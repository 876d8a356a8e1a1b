import type { Me } from "../api/messages.js";
import { Tabs } from "../parts/tabs.js";
import { Configurations } from "./configurations.js";
import { Jobs } from "./jobs.js";
import { Locks } from "./locks.js";
import { Queues } from "./queues.js";
import { Services } from "./services.js";
import { Sessions } from "./sessions.js";
import { WorkGroups } from "./work-groups.js";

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
