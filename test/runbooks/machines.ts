import { randomInt } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import { variableNameOf } from "#common/variables";
import { type ConnectOptions, connect, type Quorate } from "#sdk";
import { installCommand } from "../cli/cli-run.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";
import { Machine } from "./machine.ts";
import { Page, type PageCommand } from "./page.ts";
import { installStandIns } from "./stand-ins.ts";

const FOUNDERS = ["n1", "n2", "n3"];
/** The machine nN has the address 10.0.0.N. Those besides the founders' start out empty. */
const MACHINES = [...FOUNDERS, "n4", "n9", "admin"];
const PEER_PORT = 7401;

const production = new Page("production", "docs");

/** Server options by name, or the replacements for a command's placeholders. */
type Texts = Readonly<Record<string, string>>;

/** Formats options as the lines of an environment file. */
function variableLines(options: Texts): string {
  return Object.entries(options)
    .map(([option, value]) => `${variableNameOf(option)}=${value}\n`)
    .join("");
}

/** The host of a machine, as the manual prints it. */
function hostOf(machine: string): string {
  return `10.0.0.${machine.slice(1)}`;
}

/** Substitutes values for the placeholders in a runbook command. */
function filledIn(line: string, instead: Texts): string {
  return Object.entries(instead).reduce((text, [printed, here]) => text.replaceAll(printed, here), line);
}

/**
 * Simulates the manual's machines on loopback addresses. Disposal removes all processes and files.
 */
export class Machines implements AsyncDisposable {
  readonly #dir = mkdtempSync(join(tmpdir(), "quorate-runbook-"));
  /** A network of its own keeps the ports next to the peer port free. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  readonly #peerPort: number;
  readonly #isFromInit: boolean;
  readonly #machines = MACHINES.map((name) => new Machine(name, this.#dir));
  /** Handles the `systemctl` and `journalctl` commands of all machines. */
  readonly #services = createServer((request, response) => {
    void this.#serve(request).then(([status, output]) => response.writeHead(status).end(output));
  });

  private constructor(peerPort: number, isFromInit: boolean) {
    this.#peerPort = peerPort;
    this.#isFromInit = isFromInit;
  }

  /**
   * Starts a cluster from `quorate init` under systemd, with the manual's commands. It contains the key
   * /kept. `options` are added to each node's.
   */
  static start(options: Texts = {}): Promise<Machines> {
    return Machines.#started(true, async (machines) => {
      for (const command of production.commands("Start the cluster").slice(0, 2))
        await machines.#obey(command);
      await machines.follow(new Page("README"), "Before you begin");
      for (const name of FOUNDERS) {
        appendFileSync(join(machines.machine(name).root, name, "quorate.env"), variableLines(options));
      }
      await Promise.all(FOUNDERS.map((name) => machines.install(name)));
    });
  }

  /** Starts a cluster without TLS and authentication, whose options are all in `quorate.env`. */
  static startHandMade(): Promise<Machines> {
    return Machines.#started(false, async (machines) => {
      const endpoints = FOUNDERS.map((name) => `${hostOf(name)}:7400`).join();
      for (const machine of machines.#machines) machine.exports.push(`export QUORATE_ENDPOINTS=${endpoints}`);
      const founders = FOUNDERS.map((name) => `${name}=${hostOf(name)}:7401`).join();
      for (const name of FOUNDERS) {
        machines.configure(name, { "initial-cluster": founders });
        machines.machine(name).start();
      }
    });
  }

  static async #started(
    isFromInit: boolean,
    setUp: (machines: Machines) => Promise<void>,
  ): Promise<Machines> {
    const peerPort = await unusedPort();
    const machines = new Machines(peerPort, isFromInit);
    try {
      await machines.#installPrograms();
      await setUp(machines);
      // Use a session, so that the put is retried if the first leader fails.
      await using client = await machines.connect({ session: true });
      await client.put("/kept", "value", { timeoutMs: 30_000 });
      await eventually(
        async () => (await client.members()).every(({ format }) => format > 0),
        "every member to have joined",
      );
    } catch (error) {
      await machines[Symbol.asyncDispose]();
      throw error;
    }
    return machines;
  }

  /** Installs and starts the folder of a node, which has been copied to its machine. */
  async install(node: string, machine = node): Promise<void> {
    for (const { line, code } of production.commands("Under systemd")) {
      await this.#obey({ machine, line: line.replaceAll("n1", node), code });
    }
  }

  /** Writes the options of a hand-made node: its name, its addresses and `options`. */
  configure(name: string, options: Texts): void {
    const lines = variableLines({
      name,
      "data-dir": "/var/lib/quorate",
      "client-listen": `${hostOf(name)}:7400`,
      "peer-listen": `${hostOf(name)}:7401`,
      "http-listen": `${hostOf(name)}:7402`,
      ...options,
    });
    writeFileSync(this.machine(name).optionsFile, this.localized(lines));
  }

  async #serve(request: IncomingMessage): Promise<[number, string]> {
    const command = await text(request);
    const output = await this.machine(request.url?.slice(1) ?? "").serve(command);
    return output === undefined ? [404, `no runbook has this command: ${command}\n`] : [200, output];
  }

  async #installPrograms(): Promise<void> {
    this.#services.listen(0, "127.0.0.1");
    await once(this.#services, "listening");
    const { port } = this.#services.address() as AddressInfo;
    const bin = join(this.#dir, "bin");
    mkdirSync(bin);
    installCommand(bin);
    installStandIns(bin, this.#dir, `http://127.0.0.1:${port}`);
  }

  /** Replaces the manual's addresses by the actual ones. `NAME=HOST` stands for a peer address. */
  localized(text: string): string {
    return text
      .replace(/=10\.0\.0\.\d(?!:)/g, `$&:${PEER_PORT}`)
      .replace(/(?<=10\.0\.0\.\d:)740\d/g, (port) => String(this.#peerPort + Number(port) - PEER_PORT))
      .replaceAll("10.0.0.", `${this.#network}.`);
  }

  machine(name: string): Machine {
    const found = this.#machines.find((machine) => machine.name === name);
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  /** Reads a file in the administrator's working directory. */
  read(path: string): string {
    return readFileSync(join(this.machine("admin").root, path), "utf8");
  }

  /** Connects as the administrator, with the endpoints of these machines. */
  async connect(options: Parameters<typeof connect>[1] = {}, machines = FOUNDERS): Promise<Quorate> {
    const endpoints = machines.map((name) => this.localized(`${hostOf(name)}:7400`));
    return await connect(endpoints, {
      session: false,
      connectTimeoutMs: 30_000,
      ...this.#identity(),
      ...options,
    });
  }

  /** Connects a client to the node on a single machine. */
  connectTo(name: string): Promise<Quorate> {
    return this.connect({ followLeader: false }, [name]);
  }

  #identity(): Pick<ConnectOptions, "token" | "tls"> {
    if (!this.#isFromInit) return {};
    const { token } = JSON.parse(this.read("cluster/admin/contexts.json")).contexts.admin;
    return { token, tls: { ca: this.read("cluster/admin/ca.crt") } };
  }

  /**
   * Runs the commands under a runbook heading and returns their outputs. `instead` supplies values for
   * placeholders. `told` receives each command's output and may add values for later commands. Fails if an
   * exit code differs from the documented one.
   */
  async follow(
    page: Page,
    heading: string,
    instead: Texts = {},
    told: (output: string) => void = () => undefined,
  ): Promise<string[]> {
    const commands = page.commands(heading);
    expect(commands).not.toEqual([]);
    const outputs: string[] = [];
    for (const command of commands) {
      const output = await this.#obey({ ...command, line: filledIn(command.line, instead) });
      outputs.push(output);
      told(output);
    }
    return outputs;
  }

  /** Runs the last command under a heading in an unsafe situation, and expects it to fail. */
  async expectStop(page: Page, heading: string, instead: Texts = {}): Promise<void> {
    const last = page.commands(heading).at(-1);
    if (last === undefined) throw new Error(`there is no command under "${heading}"`);
    const { code, output } = await this.#run(this.machine(last.machine), filledIn(last.line, instead));
    expect(code, `${last.line}\n${output}`).not.toBe(0);
  }

  /** Runs a command on a machine, expects it to succeed, and returns its output. */
  type(machine: string, line: string): Promise<string> {
    return this.#obey({ machine, line, code: 0 });
  }

  async #obey({ machine: name, line, code }: PageCommand): Promise<string> {
    const machine = this.machine(name);
    const end = await this.#run(machine, line);
    expect(end.code, `${line}\n${end.output}`).toBe(code);
    if (line.startsWith("export ")) machine.exports.push(line);
    return end.output;
  }

  async #run(
    machine: Machine,
    line: string,
  ): Promise<{ readonly code: number | null; readonly output: string }> {
    const env = {
      ...process.env,
      MACHINE: machine.name,
      PATH: [join(this.#dir, "bin"), process.env.PATH].join(delimiter),
      QUORATE_CONTEXTS: join(this.#dir, "no-contexts.json"),
      ...machine.env,
    };
    const script = machine.rooted(this.localized([...machine.exports, line].join("\n")));
    const command = ["timeout", "60", "bash", "--norc", "-uo", "pipefail", "-c", script];
    const shell = new TestProcess(command, { cwd: machine.root, env });
    return { code: (await shell.ended).code, output: shell.output };
  }

  /**
   * Checks that the runbook's symptoms appear during the fault in the logs, the metrics and the output of
   * `command`, which runs on admin.
   */
  async expectSymptoms(page: Page, command = "quorate status"): Promise<void> {
    const symptoms = page.symptoms();
    expect(symptoms).not.toEqual([]);
    let missing = symptoms;
    const look = async (): Promise<boolean> => {
      const { output } = await this.#run(this.machine("admin"), command);
      const metrics = await Promise.all(FOUNDERS.map((name) => this.#metrics(name)));
      const told = [output, ...metrics, ...this.#machines.map(({ log }) => log)].join("\n");
      missing = missing.filter((symptom) => !symptom.test(told));
      return missing.length === 0;
    };
    await eventually(look, `the symptoms ${symptoms.join()}`).catch((cause: unknown) => {
      throw new Error(`nothing says ${missing.join()}`, { cause });
    });
  }

  /** Returns a node's metrics, or the reason why it does not respond. */
  async #metrics(name: string): Promise<string> {
    const at = this.#isFromInit ? "--cacert /etc/quorate/client-ca.pem https" : "http";
    return (await this.#run(this.machine(name), `curl -sS --max-time 1 ${at}://${hostOf(name)}:7402/metrics`))
      .output;
  }

  /**
   * Checks that the cluster is healthy: the nodes on these machines serve, still have their data, and are or
   * become its only voters. A cluster from `init` must still have authentication.
   */
  async expectHealthy(machines = FOUNDERS, names = machines): Promise<void> {
    await using client = await this.connect({ session: true, requestTimeoutMs: 20_000 }, machines);
    await client.put("/after", "value");
    await eventuallyPasses(async () =>
      expect((await client.members()).map(({ name, learner }) => [name, learner]).sort()).toEqual(
        names.map((name) => [name, false]),
      ),
    );
    for (const name of machines) {
      await using own = await this.connectTo(name);
      expect((await own.get("/kept", { timeoutMs: 20_000 }))?.text()).toBe("value");
    }
    expect((await client.auth.whoAmI()).enabled).toBe(this.#isFromInit);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#services.close();
    await Promise.all(this.#machines.map((machine) => machine.end("SIGKILL")));
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
