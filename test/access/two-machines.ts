import { execFile, execFileSync, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { TestProcess } from "../test-process.ts";
import { STRANGER, standaloneProgram } from "./standalone-program.ts";

/** Creates a network namespace without any privilege. */
const UNSHARE = ["--user", "--map-root-user", "--net"];

/** Two network namespaces with a link between them, and none to the outside: a node's and a stranger's. */
export class TwoMachines implements Disposable {
  /** The address of the node's machine. */
  static readonly address = "192.0.2.1";
  readonly #node: TestProcess;
  readonly #stranger: TestProcess;

  private constructor(node: TestProcess, stranger: TestProcess) {
    this.#node = node;
    this.#stranger = stranger;
  }

  /** Whether this user may create namespaces, and has `ip`. */
  static get isPossible(): boolean {
    const link = ["ip", "link", "add", "one", "type", "veth", "peer", "name", "two"];
    return spawnSync("unshare", [...UNSHARE, ...link]).status === 0;
  }

  static async create(): Promise<TwoMachines> {
    const node = await hold(["unshare", ...UNSHARE]);
    const stranger = await hold([...enter(node), "unshare", "--net"]);
    const ip = (machine: TestProcess, commands: string): void => {
      const [program = "", ...args] = enter(machine);
      execFileSync(program, [...args, "ip", "-batch", "-"], {
        input: `${commands}\nlink set wire up\nlink set lo up\n`,
      });
    };
    ip(
      node,
      `link add wire type veth peer name wire netns ${stranger.pid}\naddress add ${TwoMachines.address}/24 dev wire`,
    );
    ip(stranger, "address add 192.0.2.2/24 dev wire");
    return new TwoMachines(node, stranger);
  }

  /** The words that run the command after them on the node's machine. */
  get onNode(): string[] {
    return enter(this.#node);
  }

  /** Returns the calls that are admitted without credentials, with and without TLS, when made from a machine. */
  async admittedCalls(from: "node" | "stranger", target: object): Promise<string[]> {
    const [program = "", ...args] = enter(from === "node" ? this.#node : this.#stranger);
    const env = { ...process.env, TARGET: JSON.stringify(target) };
    const source = await standaloneProgram(STRANGER);
    const running = promisify(execFile)(program, [...args, process.execPath, "--input-type=module"], { env });
    running.child.stdin?.end(source);
    return JSON.parse((await running).stdout);
  }

  [Symbol.dispose](): void {
    this.#node.child.stdin?.end();
    this.#stranger.child.stdin?.end();
  }
}

/** Starts a process that keeps its namespace alive until its input ends. */
async function hold(command: readonly string[]): Promise<TestProcess> {
  const holder = new TestProcess([...command, "sh", "-c", "echo; exec cat"], {
    stdin: "pipe",
    stderr: "inherit",
  });
  await holder.prints(/\n/);
  return holder;
}

function enter({ pid }: TestProcess): string[] {
  return ["nsenter", "--target", String(pid), "--user", "--net", "--preserve-credentials"];
}
