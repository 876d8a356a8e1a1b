// A service that registers itself, serves requests under a lock, and writes once a second while it leads.
// It keeps running through an outage of Quorate. On SIGTERM, it finishes its requests and exits with 0. If it
// cannot start, or its registration or election ends for good, it shuts down in the same order and exits with 1.
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "quorate";

const { QUORATE_ENDPOINTS = "127.0.0.1:7400", HOST = "127.0.0.1", PORT = "8080" } = process.env;
const stop = new AbortController();
const stopping = once(stop.signal, "abort");
process.once("SIGTERM", () => stop.abort());

function fail(error) {
  if (stop.signal.aborted) return; // the shutdown itself cancels calls, and ends the registration
  console.error(error);
  process.exitCode = 1;
  stop.abort();
}

async function respond(request, response) {
  try {
    await quorate.withLock(
      "/locks/orders",
      (signal, lock) => quorate.put("/orders/last", request.url, { fence: lock, signal }),
      { timeoutMs: 5_000 },
    );
  } catch (error) {
    console.error(`${request.url}: ${error}`);
    response.statusCode = 503;
  }
  if (stop.signal.aborted) response.setHeader("Connection", "close");
  response.end();
}

async function lead(signal, leadership) {
  while (!signal.aborted) {
    await quorate.put("/schedule", new Date().toISOString(), { fence: leadership, signal });
    await sleep(1_000, undefined, { signal });
  }
}

console.log("starting");
const quorate = await connect(QUORATE_ENDPOINTS, { connectTimeoutMs: 60_000, signal: stop.signal }).catch(
  fail,
);
if (quorate === undefined) process.exit();

const server = createServer(respond).listen(Number(PORT), HOST);
await once(server, "listening");
const address = `${HOST}:${server.address().port}`;
const registration = await quorate
  .register("/services/shop", address, { timeoutMs: Infinity, signal: stop.signal })
  .catch(fail);
registration?.signal.addEventListener("abort", () => fail(registration.signal.reason));
// With the signal, another instance leads while this one finishes its requests.
quorate.runWhileLeading("/elections/shop", address, lead, { signal: stop.signal }).catch(fail);

await stopping;
await registration?.leave({ drainMs: 2_000 }).catch((error) => console.error(`not deregistered: ${error}`));
await new Promise((resolve) => server.close(resolve));
await quorate.close();
