// The scheduler of docs/tutorial.md. Its copies elect a leader, which adds each job that you type to the
// schedule in store.mjs:
//
//   node scheduler.mjs NAME [--fence]
//
// Type "JOB pause" to freeze the leader just before it saves the job, and resume it with the shell's `fg`.
// Without --fence, its late write then overwrites the work of its successor.
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { connect } from "quorate";

const { values: flags, positionals } = parseArgs({
  options: { fence: { type: "boolean" } },
  allowPositionals: true,
});
const [name = `scheduler-${process.pid}`] = positionals;
const endpoints = process.env.QUORATE_ENDPOINTS ?? "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420";
const storeUrl = `http://127.0.0.1:${process.env.STORE_PORT ?? 7490}/`;

const quorate = await connect(endpoints, {
  connectTimeoutMs: 30_000,
  requestTimeoutMs: 30_000,
  // Without a listener, the SDK also reports an expired session as a process warning.
  onStateChange() {},
});
console.log(`${name} is a candidate`);
await quorate.runWhileLeading("/tutorial/leader", name, lead);
await quorate.close();

/**
 * Reads jobs from the terminal until the leadership is lost, or until Ctrl-D ends the input.
 *
 * @param {AbortSignal} signal
 * @param {import("quorate").Leadership} leadership
 */
async function lead(signal, leadership) {
  console.log(`${name} leads with token ${leadership.token}`);
  process.stdout.write("job> ");
  for await (const line of createInterface({ input: process.stdin, signal })) {
    const job = line.replace(/ pause\s*$/, "");
    try {
      if (job.trim() !== "") await addJob(job, leadership, job !== line);
    } catch (error) {
      console.log(`${name} failed: ${error instanceof Error ? error.message : error}`);
    }
    if (!signal.aborted) process.stdout.write("job> ");
  }
  console.log(`\n${name} ${signal.aborted ? "lost the leadership, and is a candidate again" : "resigns"}`);
}

/**
 * Reads the schedule, writes it back with one more job, and announces that job in Quorate.
 *
 * @param {string} job
 * @param {import("quorate").Leadership} leadership
 * @param {boolean} pause Whether the operating system freezes this process before the write.
 */
async function addJob(job, leadership, pause) {
  const before = await callStore("GET", leadership);
  const schedule = before ? `${before}, ${job}` : job;

  leadership.signal.throwIfAborted(); // checks that this process still leads
  if (pause) process.kill(process.pid, "SIGSTOP");

  await callStore("PUT", leadership, schedule);
  console.log(`${name} saved: ${schedule}`);

  await quorate.put("/tutorial/last-job", job, { fence: leadership });
  console.log(`${name} announced: ${job}`);
}

/**
 * Sends a request to the store, and returns the schedule.
 *
 * @param {"GET" | "PUT"} method
 * @param {import("quorate").Leadership} leadership
 * @param {string | null} body
 */
async function callStore(method, leadership, body = null) {
  const headers = new Headers();
  if (flags.fence) headers.set("fencing-token", String(leadership.token));
  const response = await fetch(storeUrl, { method, headers, body });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}
