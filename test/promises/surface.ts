import { once } from "node:events";
import { createServer } from "node:net";
import { connect } from "#sdk";
import { loadCatalogue } from "../../cli/src/catalogue.ts";
import type { Command } from "../../cli/src/command.ts";
import { environment } from "../../cli/src/command-line/help.ts";
import { optionDefinitions } from "../../server/src/options/server-options.ts";
import { commandLine } from "../cli/cli-run.ts";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { cases } from "./cases.ts";
import type { SingleNode } from "./node.ts";
import { type Broken, placeOf } from "./released.ts";

/** The names that scripts, configuration and dashboards depend on. Only additions are allowed. */
export interface Surface {
  /** Every command, with its arguments and options. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** Environment variables read by the CLI and the server. */
  readonly variables: readonly string[];
  readonly serverOptions: readonly string[];
  /** The routes of the HTTP port, each with its status code on a healthy node. */
  readonly routes: Readonly<Record<string, number>>;
  readonly metrics: readonly string[];
  /** The exit code and output fields for each of the `cases`. */
  readonly output: Readonly<Record<string, { readonly code: number; readonly fields: readonly string[] }>>;
}

/** The command-line exit codes that this check distinguishes. */
const exitCode = { ok: 0, usage: 2 };

const flagOf = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
const variableOf = (name: string): string => `QUORATE_${flagOf(name).replaceAll("-", "_").toUpperCase()}`;

/** Collects the public interface of this checkout. `node` may have any data. */
export async function surfaceOf(node: SingleNode): Promise<Surface> {
  const commands = (await loadCatalogue()).flatMap((each) => ("commands" in each ? each.commands : [each]));
  const serverOptions = Object.keys(optionDefinitions);
  const metrics = await (await fetch(`${node.http}/metrics`)).text();
  return {
    commands: Object.fromEntries(commands.map((command) => [command.name, wordsOf(command)])),
    variables: [
      ...new Set([
        // One help row can name several variables, so extract all of them.
        ...environment.flatMap((row) => row.join(" ").match(/\b[A-Z][A-Z_]+[A-Z]\b/g) ?? []),
        ...serverOptions.map(variableOf),
      ]),
    ].sort(),
    serverOptions: serverOptions.map((name) => `--${flagOf(name)}`).sort(),
    routes: {
      "/livez": (await fetch(`${node.http}/livez`)).status,
      "/readyz": (await fetch(`${node.http}/readyz`)).status,
      "/metrics": (await fetch(`${node.http}/metrics`)).status,
    },
    metrics: [...new Set([...metrics.matchAll(/^# TYPE (\S+)/gm)].map(([, name = ""]) => name))].sort(),
    output: await outputOf(node),
  };
}

function wordsOf({ positionals = {}, options = {} }: Command): string[] {
  return [
    ...Object.keys(positionals).map((_, at) => `<${at + 1}>`),
    ...Object.entries(options).flatMap(([name, { short }]) => [
      `--${flagOf(name)}`,
      ...(short === undefined ? [] : [`-${short}`]),
    ]),
  ];
}

async function outputOf(node: SingleNode): Promise<Surface["output"]> {
  const { runCli, memoryTerminal } = await commandLine();
  const client = await connect(node.endpoint, { ...longClientTimeouts, session: false });
  const { id } = await client.grantLease(600_000);
  await client.close();
  const output: Record<string, { code: number; fields: string[] }> = {};
  const env = { QUORATE_ENDPOINTS: node.endpoint, PATH: process.env.PATH };
  const mute = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(mute, "listening");
  const address = mute.address();
  const places = {
    "{lease}": String(id),
    "{mute}": `127.0.0.1:${typeof address === "object" ? address?.port : ""}`,
    "·": " ",
  };
  for (const line of cases) {
    const terminal = memoryTerminal(env);
    const args = line
      .split(" ")
      .map((each) => Object.entries(places).reduce((arg, [place, is]) => arg.replaceAll(place, is), each));
    const code = await runCli(args, terminal);
    output[line] = { code, fields: fieldsOf(terminal.stdout()) };
  }
  mute.close();
  return output;
}

/** The field paths in JSON or JSON Lines output, such as `nodes[].name`. */
function fieldsOf(stdout: string): string[] {
  const fields = new Set<string>();
  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const each of value) visit(each, `${path}[]`);
    else if (typeof value === "object" && value !== null) {
      for (const [name, each] of Object.entries(value)) visit(each, path === "" ? name : `${path}.${name}`);
    } else fields.add(path);
  };
  for (const document of documentsIn(stdout)) visit(document, "");
  return [...fields].sort();
}

function documentsIn(stdout: string): unknown[] {
  if (!stdout.startsWith("{")) return [];
  try {
    return [JSON.parse(stdout)];
  } catch {
    return stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
  }
}

/**
 * Whether an exit code is compatible with the recorded one. A usage error may become a success, and
 * `doctor`'s result depends on the machine.
 */
function keepsCode(line: string, before: number, now: number): boolean {
  return before === now || (before === exitCode.usage && now === exitCode.ok) || line.startsWith("doctor ");
}

/** Reports the parts of a version's surface that were removed. */
export function brokenSurface(version: string, before: Surface, now: Surface): Broken[] {
  const gone = (what: string, were: readonly string[], are: readonly string[] = []): string[] =>
    were.filter((each) => !are.includes(each)).map((each) => `${what}${each} is gone`);
  const broken = [
    ...gone("the command ", Object.keys(before.commands), Object.keys(now.commands)),
    ...Object.entries(before.commands).flatMap(([name, words]) =>
      now.commands[name] === undefined ? [] : gone(`${name}: `, words, now.commands[name]),
    ),
    ...gone("the variable ", before.variables, now.variables),
    ...gone("the server's ", before.serverOptions, now.serverOptions),
    ...gone("the metric ", before.metrics, now.metrics),
    ...Object.entries(before.routes)
      .filter(([route, status]) => now.routes[route] !== status)
      .map(([route, status]) => `${route} answers ${now.routes[route]}, not ${status}`),
    ...brokenOutput(before, now),
  ];
  return broken.map((what) => ({ what, promised: placeOf(version, "surface.json") }));
}

/**
 * Reports changed exit codes and fields, skipping cases whose command or option was removed. Each field is
 * reported once.
 */
function brokenOutput(before: Surface, now: Surface): string[] {
  const broken: string[] = [];
  const fieldsGone = new Map<string, string>();
  for (const [line, { code, fields }] of Object.entries(before.output)) {
    const output = now.output[line];
    if (output === undefined) broken.push(`\`${line}\` is not tried: test/promises/cases.ts`);
    else if (hasLostWords(line, before, now)) continue;
    else if (!keepsCode(line, code, output.code)) {
      broken.push(`\`${line}\` exits with ${output.code}, not ${code}`);
    } else {
      for (const field of fields.filter((each) => !output.fields.includes(each))) {
        const name = field.replace(/.*\./, "");
        if (!fieldsGone.has(name)) fieldsGone.set(name, `the field ${field} of \`${line}\` is gone`);
      }
    }
  }
  return [...broken, ...fieldsGone.values()];
}

function hasLostWords(line: string, before: Surface, now: Surface): boolean {
  const [name, words] =
    Object.entries(before.commands).find(([each]) => `${line} `.startsWith(`${each} `)) ?? [];
  if (name === undefined || words === undefined) return false;
  const left = now.commands[name];
  return left === undefined || line.split(" ").some((word) => words.includes(word) && !left.includes(word));
}
