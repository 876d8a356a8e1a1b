// The load generator process: `node program.ts quorate|etcd SCENARIO ASSIGNMENT_JSON`.

import type { Assignment } from "../drivers/driver.ts";
import { etcdScenarios } from "./etcd.ts";
import { serveSlices } from "./loop.ts";
import { quorateScenarios } from "./quorate.ts";

const [system = "", name = "", json = ""] = process.argv.slice(2);
const assignment = JSON.parse(json) as Assignment;
const scenario = (system === "etcd" ? etcdScenarios : quorateScenarios)[name];
if (scenario === undefined) throw new Error(`there is no scenario "${name}" of ${system}`);
const { work, workers, close } = await scenario(assignment, assignment.size);
await serveSlices(work, workers);
await close();
// Open streams would keep the process alive.
process.exit();
