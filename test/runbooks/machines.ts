import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import { parseEnv } from "node:util";
import { type ConnectOptions, connect, type Quorate } from "@quorate/sdk";
import { expect } from "vitest";
import { installCommand } from "../cli/cli-run.js";
import { freePorts } from "../cluster/free-ports.js";
import { ServerRun } from "../cluster/server-run.js";
import { eventually } from "../eventually.js";
import type { Page } from "./page.js";

/** The ports used in the runbooks: for clients, peers and HTTP. */
const PORTS = [7400, 7401, 7402];
const COUNT = 3;

/** Substitutes values for the placeholders in a runbook command. */
function filledIn(line: string, instead: Readonly<Record<string, string>>): string {
  return Object.entries(instead).reduce((text, [printed, here]) => text.replaceAll(printed, here), line);
}

/** Simulates a runbook machine, with a folder for its files and a `quorate` service. */
export class Machine {
  readonly name: string;
  readonly root: string;
  /** Additional environment variables for the machine's service and commands. */
  env: NodeJS.ProcessEnv = {};
  log = "";
  /** Corrects the machine's clock. */
  setClock: (() => void) | undefined;
  #service: ServerRun | undefined;

  constructor(name: string, dir: string) {
    this.name = name;
    this.root = join(dir, name);
    for (const folder of ["etc/quorate", "var/lib/quorate", "mnt/fast"]) {
      mkdirSync(join(this.root, folder), { recursive: true });
    }
  }

  get dataDir(): string {
    return join(this.root, "var/lib/quorate");
  }

  /** Path of the environment file that holds the service's options. */
  get optionsFile(): string {
    return join(this.root, "etc/quorate/quorate.env");
  }

  get pid(): number | undefined {
    return this.#service?.pid;
  }

  /**
   * Emulates a systemd command and returns its output. Returns undefined for commands that the runbooks do
   * not use.
   */
  async serve(command: string): Promise<string | undefined> {
    switch (command) {
      case "systemctl start quorate":
      case "systemctl enable --now quorate":
        this.start();
        return "";
      case "systemctl stop quorate":
        await this.end("SIGTERM");
        return "";
      case "systemctl restart quorate":
        await this.end("SIGTERM");
        this.start();
        return "";
      case "systemctl kill --signal=KILL quorate":
        await this.end("SIGKILL");
        return "";
      case "systemctl daemon-reload":
      case "systemctl set-property quorate CPUWeight=1000":
        return "";
      case "systemctl restart systemd-timesyncd":
        this.setClock?.();
        return "";
      case "journalctl --unit quorate --lines 20":
        return this.log.split("\n").slice(-20).join("\n");
      case "journalctl --unit quorate --since -7d":
        return this.log;
      default:
        return undefined;
    }
  }

  /** Starts the service if it is not running. */
  start(): void {
    if (this.pid !== undefined) return;
    const env = { ...process.env, ...parseEnv(readFileSync(this.optionsFile, "utf8")), ...this.env };
    const onStderr = (text: string): void => {
      this.log += text;
    };
    this.#service = new ServerRun([], { env, onStderr });
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    await this.#service?.end(signal);
  }
}

/**
 * Simulates the runbooks' three-machine cluster on free local ports. Disposal removes all processes and
 * files.
 */
export class Machines implements AsyncDisposable {
  readonly #dir = mkdtempSync(join(tmpdir(), "quorate-runbook-"));
  readonly #ports: readonly number[];
  readonly #machines: readonly Machine[];
  /** The machine that holds the CA keys. It runs no node. */
  readonly #ca = new Machine("ca", this.#dir);
  /** Handles the `systemctl` and `journalctl` commands of all machines. */
  readonly #services = createServer((request, response) => {
    void this.#serve(request).then(([status, output]) => response.writeHead(status).end(output));
  });
  /** The client token, if the cluster requires one. */
  token: string | undefined;
  /** The CA certificates that clients trust, if the cluster uses TLS. */
  ca: string | undefined;
  /** The client certificate and key files, if the cluster requires them. */
  certificate: { readonly cert: string; readonly key: string } | undefined;

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.#machines = Array.from({ length: COUNT }, (_, at) => new Machine(`n${at + 1}`, this.#dir));
    mkdirSync(join(this.#dir, "bin"));
    installCommand(join(this.#dir, "bin"));
  }

  /**
   * Starts a cluster that contains the key /kept. `options` are added to each node's options, with NAME
   * replaced by the node's name. `prepare` is called before the first start.
   */
  static async start(
    options: Readonly<Record<string, string>> = {},
    prepare: (machines: Machines) => Promise<void> = async () => undefined,
  ): Promise<Machines> {
    const machines = new Machines(await freePorts(COUNT * PORTS.length));
    await machines.#installServices();
    for (const machine of machines.#machines) machines.#configure(machine, options);
    try {
      await prepare(machines);
      for (const machine of machines.#machines) machine.start();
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

  #configure({ name, root, optionsFile }: Machine, options: Readonly<Record<string, string>>): void {
    const address = `10.0.0.${name.slice(1)}`;
    const lines = {
      name,
      "initial-cluster": "n1=10.0.0.1:7401,n2=10.0.0.2:7401,n3=10.0.0.3:7401",
      "data-dir": "/var/lib/quorate",
      "client-listen": `${address}:7400`,
      "peer-listen": `${address}:7401`,
      "http-listen": `${address}:7402`,
      ...options,
    };
    const text = Object.entries(lines).map(
      ([option, value]) =>
        `QUORATE_${option.toUpperCase().replaceAll("-", "_")}=${value.replaceAll("NAME", name)}\n`,
    );
    writeFileSync(optionsFile, this.#here(text.join(""), root));
  }

  async #serve(request: IncomingMessage): Promise<[number, string]> {
    const command = await text(request);
    const output = await this.machine(request.url?.slice(1) ?? "").serve(command);
    return output === undefined ? [404, `no runbook has this command: ${command}\n`] : [200, output];
  }

  async #installServices(): Promise<void> {
    this.#services.listen(0, "127.0.0.1");
    await once(this.#services, "listening");
    const { port } = this.#services.address() as AddressInfo;
    for (const name of ["systemctl", "journalctl"]) {
      const script = `#!/bin/sh\nexec curl -s --fail-with-body --data-binary "${name} $*" "http://127.0.0.1:${port}/$MACHINE"\n`;
      writeFileSync(join(this.#dir, "bin", name), script, { mode: 0o755 });
    }
    // A fake scp that maps `root@n1:/etc/quorate/` to a path inside the folder of machine n1.
    const scp = `#!/bin/bash\nto=\${!#}\nto=\${to#root@}\nexec cp "\${@:1:$#-1}" "${this.#dir}/\${to/:/}"\n`;
    writeFileSync(join(this.#dir, "bin", "scp"), scp, { mode: 0o755 });
  }

  /** Replaces the addresses and folders of the runbooks by the actual ones. */
  #here(text: string, root: string): string {
    return text
      .replace(/10\.0\.0\.(\d):(740\d)/g, (_, machine: string, port: string) => {
        return `127.0.0.1:${this.#ports[(Number(machine) - 1) * PORTS.length + PORTS.indexOf(Number(port))]}`;
      })
      .replace(/10\.0\.0\.\d/g, "127.0.0.1")
      .replace(/(?<=^|[\s'"=])\/(?=(?:etc|var\/lib|mnt)\/)/gm, `${root}/`);
  }

  machine(name: string): Machine {
    const found = [...this.#machines, this.#ca].find((machine) => machine.name === name);
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  /** Connects a client with the endpoints of all nodes. */
  async connect(options: Parameters<typeof connect>[1] = {}): Promise<Quorate> {
    const endpoints = this.#here("10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400", "").split(",");
    return await connect(endpoints, {
      session: false,
      connectTimeoutMs: 30_000,
      ...this.#identity(),
      ...options,
    });
  }

  /** Connects a client to a single node. */
  async connectTo(name: string): Promise<Quorate> {
    const endpoint = this.#here(`10.0.0.${name.slice(1)}:7400`, "");
    const options = { session: false, connectTimeoutMs: 30_000, followLeader: false } as const;
    return await connect(endpoint, { ...options, ...this.#identity() });
  }

  #identity(): Pick<ConnectOptions, "token" | "tls"> {
    const { token, ca, certificate } = this;
    if (ca === undefined) return { token };
    const own = certificate && { cert: readFileSync(certificate.cert), key: readFileSync(certificate.key) };
    return { token, tls: { ca: readFileSync(ca), ...own } };
  }

  /**
   * Runs the commands under a runbook heading and returns their outputs. `instead` supplies values for
   * placeholders. `told` receives each command's output and may add values for later commands. Fails if an
   * exit code differs from the documented one.
   */
  async follow(
    page: Page,
    heading: string,
    instead: Readonly<Record<string, string>> = {},
    told: (output: string) => void = () => undefined,
  ): Promise<string[]> {
    const commands = page.commands(heading);
    expect(commands).not.toEqual([]);
    const outputs: string[] = [];
    for (const { machine: name, line, code } of commands) {
      const command = filledIn(line, instead);
      const machine = this.machine(name);
      const end = await this.#run(machine, command);
      expect(end.code, `${command}\n${end.output}`).toBe(code);
      outputs.push(end.output);
      told(end.output);
    }
    return outputs;
  }

  /** Runs the last command under a heading in an unsafe situation, and expects it to fail. */
  async expectStop(
    page: Page,
    heading: string,
    instead: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const last = page.commands(heading).at(-1);
    if (last === undefined) throw new Error(`there is no command under "${heading}"`);
    const { code, output } = await this.#run(this.machine(last.machine), filledIn(last.line, instead));
    expect(code, `${last.line}\n${output}`).not.toBe(0);
  }

  /** Runs a command on a machine, and expects it to succeed. */
  async type(name: string, line: string): Promise<void> {
    const { code, output } = await this.#run(this.machine(name), line);
    expect(code, `${line}\n${output}`).toBe(0);
  }

  async #run(
    machine: Machine,
    line: string,
  ): Promise<{ readonly code: number | null; readonly output: string }> {
    const env = {
      ...process.env,
      MACHINE: machine.name,
      PATH: [join(this.#dir, "bin"), process.env.PATH].join(delimiter),
      QUORATE_ENDPOINTS: this.#here("10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400", ""),
      ...(this.token === undefined ? {} : { QUORATE_TOKEN: this.token }),
      ...(this.ca === undefined ? {} : { QUORATE_TLS_CA: this.ca }),
      ...(this.certificate && {
        QUORATE_TLS_CERT: this.certificate.cert,
        QUORATE_TLS_KEY: this.certificate.key,
      }),
      QUORATE_CONTEXTS: join(this.#dir, "no-contexts.json"),
      ...machine.env,
    };
    const script = this.#here(line, machine.root);
    const child = spawn("timeout", ["60", "bash", "--norc", "-uo", "pipefail", "-c", script], {
      cwd: machine.root,
      env,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        output += text;
      });
    }
    const [code] = (await once(child, "close")) as [number | null];
    return { code, output };
  }

  /**
   * Checks that the runbook's symptoms appear during the fault in the logs, the metrics and the output of
   * `command`, which runs on n1.
   */
  async expectSymptoms(page: Page, command = "quorate status"): Promise<void> {
    const symptoms = page.symptoms();
    expect(symptoms).not.toEqual([]);
    let missing = symptoms;
    const look = async (): Promise<boolean> => {
      const { output } = await this.#run(this.machine("n1"), command);
      const metrics = await Promise.all(this.#machines.map(({ name }) => this.#metrics(name)));
      const told = [output, ...metrics, ...this.#machines.map(({ log }) => log)].join("\n");
      missing = missing.filter((symptom) => !symptom.test(told));
      return missing.length === 0;
    };
    await eventually(look, `the symptoms ${symptoms.join()}`).catch((cause: unknown) => {
      throw new Error(`nothing says ${missing.join()}`, { cause });
    });
  }

  /** Returns a node's metrics, or "" if it does not respond. */
  async #metrics(name: string): Promise<string> {
    const url = `http://${this.#here(`10.0.0.${name.slice(1)}:7402`, "")}/metrics`;
    try {
      return await (await fetch(url, { signal: AbortSignal.timeout(1_000) })).text();
    } catch {
      return "";
    }
  }

  /** Checks that the cluster is healthy: every node serves, and still has its data. */
  async expectHealthy(names: readonly string[] = ["n1", "n2", "n3"]): Promise<void> {
    await using client = await this.connect({ session: true, requestTimeoutMs: 20_000 });
    await client.put("/after", "value");
    expect((await client.members()).map(({ name, learner }) => [name, learner]).sort()).toEqual(
      names.map((name) => [name, false]),
    );
    for (const name of names) {
      await using own = await this.connectTo(name);
      expect((await own.get("/kept", { timeoutMs: 20_000 }))?.text()).toBe("value");
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#services.close();
    await Promise.all(this.#machines.map((machine) => machine.end("SIGKILL")));
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
