import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openCalls } from "../access/open-calls.ts";
import { STRANGER, standaloneProgram } from "../access/standalone-program.ts";
import type { Installation } from "./installation.ts";

/** Calls every port of a node from a pod without credentials, and checks that only the open calls get in. */
export async function checkStranger(
  installation: Installation,
  image: string,
  directory: string,
): Promise<string> {
  const host = "quorate-0.quorate-peers";
  const target = {
    client: `${host}:7400`,
    peer: `${host}:7401`,
    http: `${host}:7402`,
    etcd: `${host}:7403`,
    ca: installation.kubectl("exec", "quorate-0", "--", "cat", "/tls/ca.crt"),
  };
  const env = [{ name: "TARGET", value: JSON.stringify(target) }];
  const containers = [{ name: "stranger", image, command: ["sleep", "600"], env }];
  installation.apply("Pod", "stranger", { spec: { terminationGracePeriodSeconds: 1, containers } });
  installation.kubectl("wait", "pod/stranger", "--for", "condition=Ready", "--timeout", "5m");
  writeFileSync(join(directory, "stranger.mjs"), await standaloneProgram(STRANGER));
  const admitted: string[] = JSON.parse(
    installation.shell("kubectl exec --stdin stranger -- node --input-type=module <stranger.mjs", directory),
  );
  installation.kubectl("delete", "pod", "stranger");
  assert(admitted.includes("native ClusterService.Status"), "the stranger did not reach the node");
  assert.deepEqual(
    admitted.filter((call) => !openCalls.includes(call)),
    [],
  );
  return `${admitted.length} open calls`;
}
