import { Client, credentials, experimental } from "@grpc/grpc-js";
import { registerResolver } from "@quorate/sdk/grpc-resolver";
import { LocalCluster } from "../../cluster/local-cluster.js";
import { sleep } from "../../eventually.js";
import { Child } from "./child.js";
import { answerDefinition } from "./greeting.js";

const SERVERS = 3;
const CALL_INTERVAL_MS = 5;
const PHASE_MS = 5_000;

/** Runs a gRPC client that resolves three servers by service name, and kills one of the servers. */
export async function resolver(): Promise<string> {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  const part = { kind: "greet", service: "/services/greeting" } as const;
  const servers = Array.from({ length: SERVERS }, () => new Child(cluster.endpoints, part));
  await Promise.all(servers.map(({ ready }) => ready));
  await using quorate = await cluster.connect({ session: false });
  registerResolver(experimental, quorate);
  const client = new Client("quorate:///greeting", credentials.createInsecure());
  let calls = 0;
  const lost: string[] = [];
  const { path, requestSerialize, responseDeserialize } = answerDefinition.greet;
  const call = (): Promise<void> =>
    new Promise((resolve) => {
      calls += 1;
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, Buffer.alloc(1), (error) => {
        if (error !== null) lost.push(error.message);
        resolve();
      });
    });
  const pending: Promise<void>[] = [];
  const calling = setInterval(() => pending.push(call()), CALL_INTERVAL_MS);
  await sleep(PHASE_MS);
  await servers[0]?.kill();
  await sleep(PHASE_MS);
  clearInterval(calling);
  await Promise.all(pending);
  client.close();
  await Promise.all(servers.slice(1).map((server) => server.finish()));
  const why = lost.length === 0 ? "" : `: ${[...new Set(lost)].join("; ")}`;
  return `${SERVERS} servers found by name, one killed: ${lost.length} of ${calls} calls lost${why}`;
}
