import { existsSync } from "node:fs";
import { hostAndPort } from "#common/address";
import { authorityExpiry, certificatesOf } from "#common/certificate-expiry";
import { trustedCaExpiry } from "#common/health/certificate-checks";
import { checkHealth } from "#common/health/checks";
import { type Finding, type Severity, severityLabels, worstFirst } from "#common/health/finding";
import { checkStore } from "#common/health/store-checks";
import { currentTls, type GlobalOptions } from "../../arguments/global-options.ts";
import { resolveConnection, withheldSettings } from "../../client/reserved.ts";
import { storeReader } from "../../client/store-reader.ts";
import { startingNodes } from "../../cluster/starting-nodes.ts";
import { Surveyor } from "../../cluster/survey.ts";
import { defineCommand } from "../../command.ts";
import { wrapped } from "../../command-line/wrap.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { Colors } from "../../output/colors.ts";
import { count } from "../../output/quantity.ts";
import { localSecretFindings } from "./secret-checks.ts";

/** The line width used when stdout is not a terminal. */
const COLUMNS_USUAL = 100;

/** What was checked, and what was found. */
interface Diagnosis {
  readonly findings: readonly Finding[];
  /** Names of the nodes. */
  readonly nodes: readonly string[];
  /** True if the cluster has a leader or, when a single node is checked, if that node has no problems. */
  readonly serves: boolean;
}

/** `quorate doctor`: reports problems and risks, and suggests fixes. */
export const doctor = defineCommand({
  name: "doctor",
  summary: "Diagnose problems and risks, and suggest fixes",
  details:
    "Checks which nodes respond, the leader, fault tolerance, versions, lag, clocks, timing, disks, memory, space, certificates, leases, elections, backups, deny rules, jobs, dead letters, and unassigned work. Ports that are open to the network without TLS or authentication, and keys or tokens that every user can read, are reported as notes. Given a URL or a data directory, it checks only that node. It changes nothing. Exit codes: 0 no problems (there may be notes); 1 a problem or risk; 3 no leader. With authentication on, most checks require an administrator.",
  positionals: {
    node: {
      describe: "URL of a node's HTTP port, such as http://HOST:7402, or a node's data directory",
      completes: "file",
    },
  },
  examples: [
    ["quorate doctor", "Check the whole cluster"],
    ["quorate doctor /var/lib/quorate", "Check a node that does not start"],
    [
      "quorate doctor --output json",
      'Print JSON of the form {"serves", "nodes": [name], "findings": [{severity, check, node, problem, advice}]}',
    ],
  ],
  async run({ node }, { options, output, terminal, exitWith }) {
    const { findings, nodes, serves } = await (node === undefined
      ? clusterDiagnosis(options)
      : nodeDiagnosis(node, options));
    const local = node === undefined ? await localSecretFindings(options, terminal.env) : [];
    const sorted = worstFirst([...findings, ...local]);
    output.document(
      { serves, nodes, findings: sorted },
      () => `${diagnosisLines(sorted, nodes, terminal.columns ?? COLUMNS_USUAL, output.colors).join("\n")}\n`,
      sorted,
    );
    if (!serves && node === undefined) exitWith(exitCode.unavailable);
    else if (sorted.some(({ severity }) => severity !== "note")) exitWith(exitCode.failed);
  },
});

async function clusterDiagnosis(given: GlobalOptions): Promise<Diagnosis> {
  const options = await resolveConnection(given);
  await using surveyor = await Surveyor.open(options);
  const survey = await surveyor.poll();
  const serves = survey.leadership.state === "led";
  const starting = await startingNodes(survey, currentTls(options));
  return {
    findings: [
      ...checkHealth({ ...survey, starting }),
      ...trustFindings(options),
      ...(serves ? await checkStore(storeReader(surveyor.client)) : contextFindings(options)),
    ],
    nodes: survey.nodes.map(({ name, endpoint }) => name ?? endpoint),
    serves,
  };
}

function contextFindings(options: GlobalOptions): Finding[] {
  const withheld = withheldSettings(options);
  if (withheld === undefined) return [];
  const advice = `If it belongs to that cluster, ${withheld.advice}.`;
  return [{ severity: "note", check: "context", node: null, problem: withheld.problem, advice }];
}

/** A node that requires no client certificates has no CA file, so only its clients know that expiry. */
function trustFindings(options: GlobalOptions): Finding[] {
  return trustedCaExpiry(authorityExpiry(certificatesOf(String(currentTls(options)?.ca ?? ""))) - Date.now());
}

async function nodeDiagnosis(node: string, options: GlobalOptions): Promise<Diagnosis> {
  const isUrl = /^https?:\/\//.test(node);
  if (isUrl && !URL.canParse(node)) {
    throw new CommandFailure(
      exitCode.usage,
      `doctor: "${node}" is not a URL; expected one such as http://127.0.0.1:7402`,
    );
  }
  if (hostAndPort(node) !== undefined && !existsSync(node)) {
    throw new CommandFailure(
      exitCode.usage,
      `doctor: to check the cluster, pass --endpoints ${node}; to check one node, pass the URL of its HTTP port, such as http://HOST:7402`,
    );
  }
  const findings = isUrl
    ? await (await import("./http-checks.ts")).httpFindings(new URL(node), currentTls(options))
    : await (await import("./directory-checks.ts")).directoryFindings(node);
  return { findings, nodes: [node], serves: !findings.some(({ severity }) => severity === "wrong") };
}

/** Turns the same finding about several nodes into one. */
function merged(findings: readonly Finding[]): Finding[] {
  const groups = Map.groupBy(findings, (each) => JSON.stringify({ ...each, node: each.node === null }));
  return [...groups.values()].flatMap((group) => {
    const node = group.flatMap((each) => each.node ?? []).join(", ") || null;
    return group.slice(0, 1).map((first) => ({ ...first, node }));
  });
}

function diagnosisLines(
  findings: readonly Finding[],
  nodes: readonly string[],
  columns: number,
  colors: Colors,
): string[] {
  const paint = { wrong: colors.red, risky: colors.yellow, note: colors.cyan } as const;
  const indent = " ".repeat(severityLabels.risky.length + 2);
  const lines = merged(findings).flatMap(({ severity, node, problem, advice }) => {
    const about = node === null ? problem : `${node}: ${problem}`;
    const [first = "", ...more] = wrapped(about, columns - indent.length);
    return [
      `${paint[severity](severityLabels[severity].padEnd(indent.length))}${first}`,
      ...[...more, ...wrapped(advice, columns - indent.length)].map((line) => indent + line),
    ];
  });
  const number = (severity: Severity): number => findings.filter((each) => each.severity === severity).length;
  const looked = `checked ${count(nodes.length, "node")}`;
  const [wrong, risky] = [number("wrong"), number("risky")];
  const verdict =
    wrong + risky === 0
      ? colors.green("no problems found")
      : `${count(wrong, severityLabels.wrong)}, ${count(risky, severityLabels.risky)}`;
  return [...lines, `${looked}: ${verdict}`];
}
