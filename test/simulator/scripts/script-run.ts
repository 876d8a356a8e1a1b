import { type ConnectOptions, connect } from "#sdk";
import { BareWatch } from "../../cluster/bare-watch.ts";
import { endpointsOn, type Path } from "../network/paths.ts";
import type { ClientProxy } from "../network/proxy.ts";
import { setClientBounds } from "../run/client-bounds.ts";
import type { Overrides } from "../run/options.ts";
import { Stage } from "../run/stage.ts";
import { Process } from "../world/process.ts";
import { scriptOptions } from "./options.ts";
import { ScriptClock } from "./script-clock.ts";
import { type ScriptedClient, scriptedClient } from "./scripted-client.ts";
import { CLIENTS, ScriptedCluster } from "./scripted-cluster.ts";
import { countTraffic, type Traffic } from "./traffic.ts";

/** Number of trace events that are added to a failure. */
const TRACED_EVENTS = 40;
/** The first salt for the forks of the clients' random sources. */
const CLIENTS_SALT = 10_000;

/** The SDK's options, and how a client reaches the nodes. */
export interface ClientOptions extends ConnectOptions {
  /** The only nodes that the client is given. It then follows no leader, unless `followLeader` is set. */
  readonly at?: string | readonly string[];
  readonly path?: Path;
}

/** What a script works with. It starts once the cluster has formed. */
export interface Scene extends Pick<ScriptClock, "now" | "advance" | "until"> {
  readonly cluster: ScriptedCluster;
  /** Starts a client in a new process on the host `clients`. */
  connect(options?: ClientOptions): Promise<ScriptedClient>;
  /** Blocks the event loop of a client's process, as a long computation does. */
  occupy(client: ScriptedClient, ms: number): void;
  /** Opens a watch that shows what a node sends, and never reconnects. */
  bareWatch(node: string, path: string): Promise<BareWatch>;
  /** Returns the proxy of the clients that have a `path`. */
  proxy(): ClientProxy;
  countTraffic(): () => Traffic;
}

export type Script = (scene: Scene) => Promise<void>;

/** Runs a script while the nodes' invariants are checked, and resolves to the hash of its trace. */
export async function runScript(overrides: Overrides, script: Script): Promise<string> {
  const options = scriptOptions(overrides);
  setClientBounds(options.clientBounds);
  const stage = new Stage(options);
  const clock = new ScriptClock(stage);
  const scene = sceneOf(stage, clock);
  stage.found();
  try {
    await clock.drive(formed(scene).then(() => script(scene)));
    return stage.world.trace.hash;
  } catch (error) {
    console.info([...stage.world.trace.last(TRACED_EVENTS), stage.cluster.describe()].join("\n"));
    throw error;
  } finally {
    stage.close();
  }
}

/** A cluster agrees on its feature level and its history ID after its first election. */
async function formed({ cluster, until }: Scene): Promise<void> {
  await until(() => cluster.followers.length === cluster.names.length - 1 && cluster.leader !== undefined);
  for (const name of cluster.names) await until(async () => (await cluster.status(name)).historyId);
  await cluster.settled();
}

function sceneOf(stage: Stage, clock: ScriptClock): Scene {
  const { world, network, random } = stage;
  const cluster = new ScriptedCluster(stage, clock);
  const proxy = (): ClientProxy => stage.proxyOf(CLIENTS);
  let clients = 0;
  const newProcess = (): Process =>
    new Process(CLIENTS, random.fork(CLIENTS_SALT + clients++), world.nowMs, (error) => stage.fail(error));
  return {
    cluster,
    now: clock.now,
    advance: clock.advance,
    until: clock.until,
    proxy,
    occupy: ({ process }, ms) => world.occupy(process, ms),
    countTraffic: () => countTraffic(network),
    bareWatch: (node, path) => clock.runIn(newProcess(), () => new BareWatch(cluster.endpoint(node), path)),
    async connect({ at, path = "direct", ...options } = {}) {
      const process = newProcess();
      if (path !== "direct") network.routes.set(process, (...dial) => proxy().dial(path, ...dial));
      const nodes = (at === undefined ? cluster.names : [at].flat()).map(cluster.endpoint);
      const settings = at === undefined ? options : { followLeader: false, ...options };
      const client = await clock.runIn(process, () => connect([...endpointsOn(path, nodes)], settings));
      return scriptedClient(clock, process, client);
    },
  };
}
