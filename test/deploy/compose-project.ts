import { execFile, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { freePorts } from "../free-ports.ts";
import { deployed } from "./program.ts";

/** The images of this checkout and of the previous release. */
export const CURRENT_IMAGE = "quorate";
export const PREVIOUS_IMAGE = "quorate:previous";

/** Whether `docker compose` works, and both images exist. */
export function hasCompose(): boolean {
  const commands = [
    ["compose", "version"],
    ["image", "inspect", CURRENT_IMAGE, PREVIOUS_IMAGE],
  ];
  return commands.every((args) => spawnSync("docker", args, { stdio: "ignore" }).status === 0);
}

/** Returns the first block of commands in a page that contains `text`. */
export function blockWith(text: string, page = "README.md"): string {
  const blocks = [...readFileSync(deployed(page), "utf8").matchAll(/```text\n(.*?)```/gs)];
  const block = blocks.find(([, commands = ""]) => commands.includes(text))?.[1];
  if (block === undefined) throw new Error(`${page} has no commands with "${text}"`);
  return block;
}

/**
 * A folder with Compose files, whose project, image and ports are its own. `docker compose build` only gives that
 * image the contents of `built`.
 */
export class ComposeProject implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), "quorate-compose-"));
  readonly name = `quorate-test-${randomUUID().slice(0, 8)}`;
  built = PREVIOUS_IMAGE;
  readonly #ports: readonly number[];

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
  }

  static async create(): Promise<ComposeProject> {
    return new ComposeProject(await freePorts(15));
  }

  /** Writes a Compose file, with the project's own name, image and ports. */
  write(file: string, text: string): void {
    const own = text
      .replace(/^name: quorate$/m, `name: ${this.name}`)
      .replaceAll("image: quorate", `image: ${this.name}`)
      .replace(
        /127\.0\.0\.1:74(\d)([0-2])/g,
        (_, node, port) => `127.0.0.1:${this.#ports[3 * node + Number(port)]}`,
      );
    mkdirSync(dirname(join(this.dir, file)), { recursive: true });
    writeFileSync(join(this.dir, file), own);
  }

  /** Runs commands of the manual in bash, and returns their output. Rejects if one fails. */
  async run(commands: string): Promise<string> {
    const script = `
      docker() { if [ "$*" = "compose build" ]; then command docker tag ${this.built} ${this.name}; else command docker "$@"; fi; }
      ${blockWith("quorate() {")}
      ${commands}`;
    const env = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_")),
    );
    const running = promisify(execFile)("bash", ["-ec", script], { cwd: this.dir, env });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The files may belong to another user.
    await this.run(`
      docker rm --force ${this.name}-app || true
      docker compose down --volumes --timeout 1 || true
      docker run --rm --user 0 --volume "$PWD:/project" --entrypoint rm ${CURRENT_IMAGE} -rf /project/private /project/certs
      docker image rm ${this.name} || true`);
    rmSync(this.dir, { recursive: true });
  }
}
