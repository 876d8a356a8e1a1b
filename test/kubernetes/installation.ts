import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { IPod } from "kubernetes-models/v1/Pod";

/** The timeout of a step, in seconds. */
const STEP_SECONDS_MAX = 300;
/** The timeout of a script, which may consist of several steps. */
const SCRIPT_SECONDS_MAX = 900;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** Runs a program, and returns its output. @throws Error with its error output. */
export function run(program: string, args: readonly string[], input = ""): string {
  return execFileSync(program, args, { encoding: "utf8", input, stdio: "pipe", maxBuffer: OUTPUT_BYTES_MAX });
}

/** Repeats `check` until it does not throw. Rejects with its last error. */
export async function retry<Result>(check: () => Result): Promise<Result> {
  const deadlineMs = performance.now() + STEP_SECONDS_MAX * 1_000;
  for (;;) {
    try {
      return check();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await sleep(2_000);
    }
  }
}

/** A release named "quorate" in a dedicated namespace, which is deleted on disposal. */
export class Installation implements Disposable {
  readonly namespace: string;
  readonly #target: readonly string[];

  /**
   * @throws Error if the namespace already exists, since the run must not modify or delete one that it did
   * not create.
   */
  constructor(kubeconfig: string, namespace: string) {
    this.namespace = namespace;
    this.#target = ["--kubeconfig", kubeconfig, "--namespace", namespace];
    this.kubectl("create", "namespace", namespace);
  }

  kubectl(...args: string[]): string {
    return run("kubectl", [...this.#target, ...args]);
  }

  helm(...args: string[]): string {
    return run("helm", [...this.#target, ...args, "--timeout", `${STEP_SECONDS_MAX}s`]);
  }

  /** Runs a bash script in `directory`, in which `kubectl` and `helm` act on this installation. */
  shell(script: string, directory: string): string {
    const tools = ["kubectl", "helm"].map((tool) => `${tool}() { command ${tool} "\${target[@]}" "$@"; }`);
    const prelude = ['set -o pipefail; cd "$1"; shift; target=("$@")', ...tools].join("\n");
    const limit = String(SCRIPT_SECONDS_MAX);
    return run("timeout", [limit, "bash", "-c", `${prelude}\n${script}`, "bash", directory, ...this.#target]);
  }

  /** Creates or updates an object of the core API. */
  apply(kind: string, name: string, fields: object): void {
    const object = JSON.stringify({ apiVersion: "v1", kind, metadata: { name }, ...fields });
    run("kubectl", [...this.#target, "apply", "--server-side", "--filename", "-"], object);
  }

  /** Runs the CLI in the first node's pod. */
  quorate(...args: string[]): string {
    return this.kubectl("exec", "quorate-0", "--", "quorate", ...args, "--timeout", "30s");
  }

  /** Returns the server pods, sorted by name. */
  pods(): IPod[] {
    return JSON.parse(
      this.kubectl("get", "pods", "--selector", "app.kubernetes.io/name=quorate", "--output", "json"),
    ).items;
  }

  /** Returns the status of the pods and the tails of their logs. */
  describe(): string {
    const logs = this.kubectl("logs", "--selector", "!none", "--prefix", "--tail", "40", "--ignore-errors");
    return `${this.kubectl("get", "pods", "--output", "wide")}${logs}`;
  }

  [Symbol.dispose](): void {
    this.kubectl("delete", "namespace", this.namespace, "--ignore-not-found");
  }
}
