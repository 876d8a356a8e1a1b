import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { IPodSpec } from "kubernetes-models/v1/PodSpec";
import { installCommand, root } from "../cli/cli-run.ts";
import { codeBlocks } from "../readme/code-block.ts";
import type { ObjectStore } from "./object-store.ts";

/** The result of a command, or of the last one that ran. */
export interface Ended {
  readonly succeeded: boolean;
  readonly output: string;
}

type Variables = Readonly<Record<string, string>>;

/** The absolute paths of the manual, the units and the containers. */
const MACHINE_PATH = /(?<=^|[\s=>])\/(?:etc|var|backup|rclone|data|mnt|tls)\b/g;

/**
 * A machine for "Object storage" in docs/backup.md. Its root is a temporary folder, which is also the working
 * directory, and has the manual's `rclone.conf` for a path of its own in `store`.
 */
export class UploadSite implements Disposable {
  readonly #dir = mkdtempSync(join(tmpdir(), "quorate-upload-"));

  constructor(store: ObjectStore) {
    for (const folder of ["bin", "data", "etc/quorate", "etc/systemd/system"])
      mkdirSync(this.path(folder), { recursive: true });
    installCommand(this.path("bin"));
    // The tests run as one user, and start the unit with `runUnit`.
    for (const name of ["chown", "systemctl"])
      writeFileSync(this.path("bin", name), "#!/bin/sh\n", { mode: 0o755 });
    const page = readFileSync(join(root, "docs/backup.md"), "utf8");
    const configuration = (codeBlocks(page).find(({ language }) => language === "ini")?.code ?? "")
      .replace(/(?<=^endpoint = ).*/m, store.url)
      .replace("KEY_ID", store.keyId)
      .replace("SECRET", store.secret)
      .replace("BUCKET", `${store.bucket}/${crypto.randomUUID()}`);
    if (!configuration.includes(store.url)) throw new Error("the manual's rclone.conf has no endpoint");
    writeFileSync(this.path("rclone.conf"), configuration);
  }

  path(...parts: string[]): string {
    return join(this.#dir, ...parts);
  }

  /** Runs a line in a shell. */
  type(line: string, env: Variables = {}): Promise<Ended> {
    return this.#run(["bash", "-o", "pipefail", "-c", line], env);
  }

  /** Runs the commands of an installed unit of type `oneshot` in order, until one fails, as systemd does. */
  async runUnit(name: string): Promise<Ended> {
    const unit = readFileSync(this.path("etc/systemd/system", name), "utf8").replaceAll("\\\n", " ");
    const variables = [...unit.matchAll(/^Environment=(\w+)=(.*)$/gm)];
    const env = Object.fromEntries(variables.map(([, variable = "", value = ""]) => [variable, value]));
    const commands = [...unit.matchAll(/^ExecStart=(.*)$/gm)].map(([, line = ""]) =>
      [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) =>
        (quoted ?? word).replace(/\$\$|%%|\$\{(\w+)\}/g, (escaped, variable) =>
          variable === undefined ? escaped.slice(1) : (env[variable] ?? ""),
        ),
      ),
    );
    return await this.#runAll(commands.map((command) => ({ command, env })));
  }

  /**
   * Runs the containers of a pod in order, until one fails. `secrets` has the files of each secret, and
   * `overrides` replaces variables that the containers have.
   */
  async runPod(pod: IPodSpec, secrets: Record<string, Variables>, overrides: Variables): Promise<Ended> {
    const containers = [...(pod.initContainers ?? []), ...pod.containers];
    for (const { name, mountPath } of containers.flatMap(({ volumeMounts = [] }) => volumeMounts)) {
      const volume = pod.volumes?.find((each) => each.name === name);
      if (volume === undefined) throw new Error(`the pod has no volume ${name}`);
      rmSync(this.path(mountPath), { recursive: true, force: true });
      mkdirSync(this.path(mountPath));
      for (const [file, text] of Object.entries(secrets[volume.secret?.secretName ?? ""] ?? {}))
        writeFileSync(this.path(mountPath, file), text);
    }
    return await this.#runAll(
      containers.map(({ command = [], args = [], env = [] }) => {
        const variables = env.map(({ name, value, valueFrom }) => {
          const { name: secret = "", key = "" } = valueFrom?.secretKeyRef ?? {};
          return [name, overrides[name] ?? value ?? secrets[secret]?.[key]];
        });
        return { command: [...command, ...args], env: Object.fromEntries(variables) };
      }),
    );
  }

  async #runAll(steps: readonly { command: readonly string[]; env: Variables }[]): Promise<Ended> {
    let output = "";
    for (const { command, env } of steps) {
      const ended = await this.#run(command, env);
      output += ended.output;
      if (!ended.succeeded) return { succeeded: false, output };
    }
    return { succeeded: true, output };
  }

  #run(command: readonly string[], variables: Variables): Promise<Ended> {
    const localized = (text: string): string => text.replace(MACHINE_PATH, (path) => this.path(path));
    const [program = "", ...args] = command.map(localized);
    const env = {
      PATH: `${this.path("bin")}${delimiter}${process.env.PATH}`,
      HOME: this.#dir,
      AWS_EC2_METADATA_DISABLED: "true",
      ...Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, localized(value)])),
    };
    return new Promise((resolve) => {
      execFile(program, args, { cwd: this.#dir, env }, (error, stdout, stderr) =>
        resolve({ succeeded: error === null, output: stdout + stderr }),
      );
    });
  }

  [Symbol.dispose](): void {
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
