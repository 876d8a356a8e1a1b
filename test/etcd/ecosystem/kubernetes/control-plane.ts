import { generateKeyPairSync, randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../eventually.ts";
import { freePorts } from "../../../free-ports.ts";
import { TestProcess } from "../../../test-process.ts";
import { condaForge, type Needed } from "../programs.ts";
import type { Store } from "../store.ts";
import { Api } from "./api.ts";

const from = condaForge("kubernetes-server");
export const needed: readonly Needed[] = [
  { program: "kube-apiserver", from },
  { program: "kube-controller-manager", from },
  { program: "kube-scheduler", from },
];

/** Startup timeout of the API server, in milliseconds. */
const START_MS_MAX = 180_000;

/**
 * Runs the API server, controller manager and scheduler, without worker nodes. Each is restarted if it exits.
 */
export class ControlPlane implements AsyncDisposable {
  readonly api: Api;
  /** The path of an administrator's kubeconfig file. */
  readonly kubeconfig: string;
  /** The final output of each program that exited unexpectedly. */
  readonly ends: string[] = [];
  readonly #running = new Map<string, TestProcess>();
  #isEnding = false;

  private constructor(api: Api, kubeconfig: string) {
    this.api = api;
    this.kubeconfig = kubeconfig;
  }

  static async start(store: Pick<Store, "urls">): Promise<ControlPlane> {
    const dir = mkdtempSync(join(tmpdir(), "kubernetes-"));
    const file = (name: string): string => join(dir, name);
    const [port = 0, controllerPort = 0, schedulerPort = 0] = await freePorts(3);
    const token = randomUUID();
    const pem = { format: "pem", type: "pkcs8" } as const;
    const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
    writeFileSync(file("sa.key"), privateKey.export(pem));
    writeFileSync(file("sa.pub"), publicKey.export({ format: "pem", type: "spki" }));
    writeFileSync(file("tokens.csv"), `${token},admin,1,"system:masters"`);
    const certificates = file("certificates");
    const server = new TestProcess(
      [
        ...["kube-apiserver", `--etcd-servers=${store.urls.join(",")}`, "--etcd-compaction-interval=20s"],
        ...["--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", `--secure-port=${port}`],
        ...[`--cert-dir=${certificates}`, "--endpoint-reconciler-type=none", "--authorization-mode=RBAC"],
        ...[
          "--service-account-issuer=https://kubernetes.default.svc",
          "--service-cluster-ip-range=10.0.0.0/24",
        ],
        ...[
          `--service-account-signing-key-file=${file("sa.key")}`,
          `--token-auth-file=${file("tokens.csv")}`,
        ],
        `--service-account-key-file=${file("sa.pub")}`,
      ],
      { logFile: file("kube-apiserver.log") },
    );
    try {
      const made = join(certificates, "apiserver.crt");
      const ca = await eventuallyRead(made, server);
      const api = new Api(port, ca, token);
      const isReady = async (): Promise<boolean> => {
        if (!server.isRunning) throw new Error("it ended");
        return (await api.call("GET", "/readyz").catch(() => "")) === "ok";
      };
      await eventually(isReady, "the API server", START_MS_MAX);
      const plane = new ControlPlane(api, file("config"));
      plane.#running.set("kube-apiserver", server);
      const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority": made };
      // JSON is valid YAML.
      const configuration = {
        ...{ apiVersion: "v1", kind: "Config", "current-context": "all" },
        clusters: [{ name: "all", cluster }],
        users: [{ name: "all", user: { token } }],
        contexts: [{ name: "all", context: { cluster: "all", user: "all" } }],
      };
      writeFileSync(file("config"), JSON.stringify(configuration));
      const usual = [`--kubeconfig=${file("config")}`, "--bind-address=127.0.0.1", "--leader-elect=true"];
      plane.#keep("kube-scheduler", [...usual, `--secure-port=${schedulerPort}`], dir);
      plane.#keep(
        "kube-controller-manager",
        [
          ...[...usual, `--secure-port=${controllerPort}`, "--use-service-account-credentials"],
          `--service-account-private-key-file=${file("sa.key")}`,
        ],
        dir,
      );
      return plane;
    } catch (cause) {
      await server.kill();
      throw new Error(`Kubernetes does not start; the end of its log:\n${server.output.slice(-2_000)}`, {
        cause,
      });
    }
  }

  /** Runs a program and restarts it when it exits, like an init system. */
  #keep(program: string, flags: readonly string[], dir: string): void {
    const run = async (): Promise<void> => {
      while (!this.#isEnding) {
        const running = new TestProcess([program, `--cert-dir=${join(dir, program)}`, ...flags], {
          logFile: join(dir, `${program}.log`),
        });
        this.#running.set(program, running);
        await running.ended;
        if (this.#isEnding) return;
        this.ends.push(`${program}: ${running.output.trim().split("\n").at(-1)}`);
        await sleep(1_000);
      }
    };
    void run();
  }

  get isServing(): boolean {
    return this.#running.get("kube-apiserver")?.isRunning === true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isEnding = true;
    await Promise.all([...this.#running.values()].map((running) => running.kill()));
  }
}

/** Waits until a program has written a file, and returns its content. */
async function eventuallyRead(path: string, program: TestProcess): Promise<string> {
  let text = "";
  await eventually(() => {
    if (!program.isRunning) throw new Error("it ended");
    try {
      text = readFileSync(path, "utf8");
    } catch {
      return false;
    }
    return text !== "";
  }, path);
  return text;
}
