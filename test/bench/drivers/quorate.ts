import { connect } from "#sdk";
import { keyAt, sdkOptionsOf, VALUE } from "../load/scenario.ts";
import type { Driver, Way } from "./driver.ts";
import { goClient } from "./go-client.ts";
import { BARE_CLIENT, nodeProgram } from "./node-program.ts";

/** Runs a scenario through the SDK with default options. */
export const throughSdk = (scenario: string): Way => nodeProgram("quorate", scenario, "the SDK");
const [put, get] = [throughSdk("put"), throughSdk("get")];

export const quorateDriver: Driver = {
  prepare: async ({ endpoints, access }, keys) => {
    await using client = await connect(endpoints, sdkOptionsOf(access));
    await Promise.all(Array.from({ length: keys }, (_, i) => client.put(keyAt(i), VALUE)));
  },
  ways: {
    "put-cold": put,
    put,
    "put-paced": put,
    get,
    "get-paced": get,
    "lock-free": throughSdk("lock-free"),
    "lock-keys": throughSdk("lock-keys"),
    "lock-keys-held": throughSdk("lock-keys-held"),
    lock: throughSdk("lock"),
    list: nodeProgram("quorate", "list", BARE_CLIENT),
    "list-uncached": nodeProgram("quorate", "list-uncached", BARE_CLIENT),
    txn: throughSdk("txn"),
    "put-fleet": nodeProgram("quorate", "put-fleet", "light clients on node:http2, a session each"),
    "fan-out": throughSdk("fan-out"),
    "etcd-put": goClient("put"),
    "etcd-get": goClient("get"),
    "lease-grant": nodeProgram("quorate", "lease-grant", BARE_CLIENT),
  },
};
