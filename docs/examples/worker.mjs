// A worker that shares a service, a lock and an election with the workers in other languages.
// Usage: node worker.mjs [ENDPOINTS]
import { connect } from "quorate";

const quorate = await connect(process.argv[2] ?? "127.0.0.1:7400");
try {
  // Discovery: the registration lasts as long as the session.
  await quorate.register("/services/workers", "127.0.0.1:9001", { id: "node" });
  const workers = await quorate.discover("/services/workers");
  for (const { id, address } of workers.instances) console.log(`found ${id} at ${address}`);

  // A fenced lock: the cluster rejects the write if the lock was lost.
  for (let round = 0; round < 5; round += 1) {
    const lock = await quorate.lock("/locks/counter", { value: "node" });
    const count = Number((await quorate.get("/counter"))?.text() ?? 0) + 1;
    await quorate.put("/counter", String(count), { fence: lock });
    console.log(`counted ${count} with token ${lock.token}`);
    await lock.release();
  }

  // An election: a lock whose value is the name of the leader.
  const leadership = await quorate.campaign("/elections/scheduler", "node");
  await quorate.put("/schedule", "made by node", { fence: leadership });
  console.log(`led with token ${leadership.token}`);
  await leadership.resign();
} finally {
  await quorate.close();
}
