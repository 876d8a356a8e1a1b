import { sleep } from "../../eventually.ts";
import { EXPIRED_MS } from "../load/scenario.ts";
import { besideBaselines } from "./alone.ts";
import { LoadProcess } from "./load-process.ts";
import type { Trial } from "./trial.ts";

const CLIENTS = { usual: 2_500, quick: 500 };
/** Number of concurrent get requests per follower. */
const GETS = 500;

/**
 * Tests whether many clients keep their sessions when the leader is killed or frozen while the followers are
 * busy.
 */
export function fleet(signal: "SIGKILL" | "SIGSTOP"): Trial {
  return besideBaselines(
    {
      title: `SDK clients and busy followers: ${signal} of the leader`,
      figures: { count: "clients", lost: "sessions lost", dials: "connections dialled" },
      seconds: (quick) => (quick ? 30 : 40),
    },
    "the SDK with default options, in one process",
    async (found, quick, start) => {
      await using system = await start();
      using clients = LoadProcess.start(
        "fleet",
        quick ? CLIENTS.quick : CLIENTS.usual,
        system.endpoints,
        system.sdk,
      );
      const [count = 0] = await clients.numbers();
      const { leader } = await system.status();
      const [first = "", second = ""] = system.endpoints.filter((_, index) => index !== leader);
      using _first = await LoadProcess.gets(first, GETS);
      using _second = await LoadProcess.gets(second, GETS);
      if (signal === "SIGKILL") await system.end(leader, signal);
      else system.signal(leader, signal);
      await sleep(EXPIRED_MS);
      const [lost = count, dials = 0] = await clients.prompt();
      found({ count, lost, dials });
    },
  );
}
