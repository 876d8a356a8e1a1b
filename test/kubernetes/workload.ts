import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { standaloneProgram } from "../access/standalone-program.ts";
import type { ClientStatus } from "./client-pod.ts";
import { type Installation, retry } from "./installation.ts";

/** Runs a client pod and checks what it observes. */
export class Workload {
  readonly #installation: Installation;
  #token = "";

  constructor(installation: Installation) {
    this.#installation = installation;
  }

  /**
   * Starts the client with the Node.js in `image`, and waits until it holds its lock. `secrets` names those
   * with the certificates and the token, if the cluster has any.
   */
  async start(image: string, secrets?: { readonly tls: string; readonly token: string }): Promise<void> {
    const installation = this.#installation;
    const program = await standaloneProgram("test/kubernetes/client-pod.ts");
    // A ConfigMap holds at most 1 MiB.
    installation.apply("ConfigMap", "client", {
      binaryData: { "main.gz": gzipSync(program).toString("base64") },
    });
    const token = {
      name: "QUORATE_TOKEN",
      valueFrom: { secretKeyRef: { name: secrets?.token, key: "token" } },
    };
    const volumes = [
      { name: "program", configMap: { name: "client" } },
      ...(secrets ? [{ name: "tls", secret: { secretName: secrets.tls } }] : []),
    ];
    const container = {
      name: "client",
      image,
      imagePullPolicy: "IfNotPresent",
      command: ["sh", "-c", "gzip -d </program/main.gz | node --input-type=module"],
      env: [{ name: "NAMESPACE", value: installation.namespace }, ...(secrets ? [token] : [])],
      // Without a CPU request, the pod gets too little CPU on a busy machine to keep its session alive.
      resources: { requests: { cpu: "100m" } },
      volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
    };
    installation.apply("Pod", "client", {
      spec: { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers: [container], volumes },
    });
    this.#token = (await retry(() => this.#status())).token;
  }

  stop(): void {
    this.#installation.kubectl("delete", "pod", "client");
  }

  /**
   * Checks that the client still writes, that no acknowledged write is lost, and that it has kept its lock.
   */
  async check({ hadMajority }: { readonly hadMajority: boolean }): Promise<string> {
    const { namespace } = this.#installation;
    const before = await retry(() => this.#status());
    const { acknowledged, token } = await retry(() => {
      const status = this.#status();
      assert(status.acknowledged > before.acknowledged, "the client no longer writes");
      return status;
    });
    // An interrupted `kubectl exec` can succeed with partial output, which fails to parse as JSON.
    const nodes: { key: string }[] = await retry(
      () => JSON.parse(this.#installation.quorate("ls", "/writes", "--output", "json")).nodes,
    );
    const keys = new Set(nodes.map(({ key }) => key.slice("/writes/".length)));
    for (let number = 0; number < acknowledged; number++)
      assert(keys.has(`${namespace}.${number}`), `acknowledged write ${number} is lost`);
    for (const key of keys) assert(key.startsWith(`${namespace}.`), `${key} is from another installation`);
    const isKept = token === this.#token;
    if (!isKept && hadMajority) {
      const errors = this.#installation.kubectl("logs", "client").replace(/^\{.*\n/gm, "");
      assert.fail(`the lock was lost although a majority stayed up. The client's errors:\n${errors}`);
    }
    this.#token = token;
    return `${acknowledged} writes, lock ${isKept ? "kept" : "acquired again"}`;
  }

  #status(): ClientStatus {
    return JSON.parse(this.#installation.kubectl("logs", "client", "--tail", "1"));
  }
}
