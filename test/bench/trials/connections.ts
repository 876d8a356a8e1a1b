import { once } from "node:events";
import { connect } from "node:http2";
import { QuorateSystem } from "../systems/quorate.ts";
import { alone } from "./alone.ts";
import { LoadProcess } from "./load-process.ts";

const CONNECTIONS = 300;
const GETS = 1_000;
const TIMES = 3;

/** Measures how long a busy node takes to accept a burst of connections. */
export const connections = alone(
  {
    title: "300 new connections to a node with 1,000 gets in flight",
    figures: { acceptedMs: "all HTTP/2 handshakes complete after ms" },
    seconds: () => 10,
  },
  "node:http2, and h2load for the gets",
  async (found) => {
    await using system = await QuorateSystem.start();
    const leader = system.endpoints[(await system.status()).leader] ?? "";
    using _gets = await LoadProcess.gets(leader, GETS);
    for (let time = 0; time < TIMES; time++) {
      const beganMs = performance.now();
      const opened = Array.from({ length: CONNECTIONS }, () => connect(`http://${leader}`));
      try {
        await Promise.all(opened.map((each) => once(each, "remoteSettings")));
        found({ acceptedMs: performance.now() - beganMs });
      } finally {
        for (const each of opened) each.destroy();
      }
    }
  },
);
