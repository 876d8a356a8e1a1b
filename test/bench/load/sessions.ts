// Runs lightweight sessions in a separate process: `node sessions.js COUNT ENDPOINT,…`. Prints the session
// count once all are open. Then, for each line on stdin, puts an ephemeral key in every session and prints
// the number of successful puts.

import { createInterface } from "node:readline";
import { create } from "@bufbuild/protobuf";
import { PutRequestSchema } from "#proto";
import { type LightSession, openLightSessions } from "./light-session.ts";

const [count = "", endpoints = ""] = process.argv.slice(2);
const sessions = await openLightSessions(endpoints.split(","), Number(count));

function put(session: LightSession): Promise<boolean> {
  const value = create(PutRequestSchema, { path: `/bench/sessions/${session.id}`, leaseId: session.id });
  return session.run({ case: "put", value });
}

process.stdout.write(`${sessions.length}\n`);
for await (const _ of createInterface(process.stdin)) {
  const outcomes = await Promise.all(sessions.map(put));
  process.stdout.write(`${outcomes.filter(Boolean).length}\n`);
}
process.exit();
