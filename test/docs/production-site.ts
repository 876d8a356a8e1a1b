import { execFile, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { CLI, type CliEnd, installCommand, root } from "../cli/cli-run.ts";
import { TestProcess } from "../test-process.ts";

/** Stands in for scp: `10.0.0.N:PATH` is PATH in the folder of the machine nN. */
const scp = `#!/bin/bash
target=\${!#}
host=\${target%%:*}
exec cp "\${@:1:$#-1}" "../n\${host##*.}/\${target#*:}"
`;

/** Root runs the commands as nobody, unless only root can read the checkout or Node.js. */
function unprivileged(): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const nobody = { uid: 65_534, gid: 65_534 };
  return spawnSync(process.execPath, [CLI, "--version"], nobody).status === 0 ? nobody : {};
}

/** The machines of docs/production.md, each as a folder with a loopback address. */
export class ProductionSite implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), "quorate production-"));
  /** A network of its own keeps the ports next to the peer port free. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  readonly #peerPort: number;
  readonly #user = unprivileged();
  readonly #servers = new Map<string, TestProcess>();
  readonly #exports: string[] = [];
  /** What all nodes have logged. */
  log = "";

  constructor(peerPort: number) {
    this.#peerPort = peerPort;
    chmodSync(this.dir, 0o755);
    for (const name of ["bin", "node_modules", "admin", "n1", "n2", "n3", "n4"]) {
      mkdirSync(join(this.dir, name));
      chmodSync(join(this.dir, name), 0o777);
    }
    installCommand(join(this.dir, "bin"));
    writeFileSync(join(this.dir, "bin/scp"), scp, { mode: 0o755 });
    symlinkSync(root, join(this.dir, "node_modules/quorate"));
  }

  /** Replaces the page's addresses with those of this site. One without a port is a peer address. */
  localized(text: string): string {
    return text.replace(
      /10\.0\.0\.(\d)(?::(740\d)|(?!:))/g,
      (_, host, port = "7401") => `${this.#network}.${host}:${this.#peerPort + Number(port) - 7401}`,
    );
  }

  /** Runs a line of the page in a shell. A server keeps running, and an export applies to later lines. */
  async run(machine: string, line: string): Promise<CliEnd> {
    const env = { PATH: [join(this.dir, "bin"), process.env.PATH].join(delimiter), QUORATE_TIMEOUT: "60s" };
    const options = { cwd: join(this.dir, machine), env, ...this.#user };
    if (line.startsWith("quorate server")) {
      const server = new TestProcess(["bash", "-c", `exec ${line}`], {
        ...options,
        stdout: "ignore",
        stderr: "pipe",
      });
      server.child.stderr?.on("data", (chunk) => {
        this.log += chunk;
      });
      this.#servers.set(machine, server);
      return { code: 0, stdout: "", stderr: "" };
    }
    if (line.startsWith("export ")) this.#exports.push(line);
    const script = [...this.#exports, this.localized(line)].join("\n");
    return await new Promise((resolve) => {
      const shell = execFile("bash", ["--norc", "-ec", script], options, (_, stdout, stderr) =>
        resolve({ code: shell.exitCode, stdout, stderr }),
      );
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers.values()) await server.kill();
    rmSync(this.dir, { recursive: true, force: true });
  }
}
