import { resolve } from "node:path";
import { nearest } from "#common/nearest";
import { environmentVariable } from "./option.ts";
import { type Given, optionsByName } from "./option-values.ts";

/**
 * Returns warnings about environment variables that look like misspelt server options. Other variables with
 * the same prefix are ignored, because they may belong to the CLI or be set by Kubernetes for a service.
 */
export function misspeltVariables(env: NodeJS.ProcessEnv): string[] {
  const known = ["config", ...optionsByName.keys()].map(environmentVariable);
  return Object.keys(env).flatMap((name) => {
    if (!name.startsWith("QUORATE_") || known.includes(name)) return [];
    const near = nearest(name, known);
    return near === undefined ? [] : `${name} is not a server option: did you mean ${near}?`;
  });
}

/** Options that name an output path, and the boolean words that users give them by mistake. */
const outputs = ["audit-log", "backup-dir"];
const switchWord = /^(?:true|yes|on|no|off|none|0|1|stdout|stderr)$/i;

/** Warnings about values that are valid but probably unintended. `given` returns an option's raw value. */
export function unlikelyValues(given: (name: string) => Given | undefined): string[] {
  return [...optionsByName.keys()].flatMap((name) => {
    const value = given(name);
    if (value === undefined) return [];
    const { text, source } = value;
    const from = source === undefined ? "" : ` (from ${source})`;
    const mistake = mistakeIn(name, text, given);
    return mistake === undefined
      ? []
      : `--${name} is ${text === "" ? "empty" : `"${text}"`}${from}: ${mistake}`;
  });
}

function mistakeIn(
  name: string,
  text: string,
  given: (name: string) => Given | undefined,
): string | undefined {
  // An empty value usually means that a template or shell variable was not set.
  if (text === "") return lackingWithout[name.replace(/^\w+-tls-/, "")];
  if (outputs.includes(name) && switchWord.test(text)) {
    return `that is a path, not a switch, so the node writes to ${resolve(text)}`;
  }
  if ([...outputs, "data-dir"].includes(name) && /\$\{?\w/.test(text)) {
    return `variables in it are not expanded, so the node writes to ${resolve(text)}`;
  }
  if (name === "leader-zone" && (given("zone")?.text ?? "") === "") {
    return "this node has no --zone, so it is not preferred as the leader";
  }
  const isUnused = name === "etcd-advertise" && (given("etcd-listen")?.text ?? "") === "";
  return isUnused ? "without --etcd-listen, etcd's API is not served" : undefined;
}

/**
 * The protection that is lost when an option or TLS file is empty. A certificate without its key is rejected
 * instead.
 */
const lackingWithout: Readonly<Record<string, string>> = {
  "audit-log": "nothing is recorded",
  "backup-dir": "the node makes no backups",
  cert: "that port is not encrypted",
  ca: "that port does not request client certificates",
  crl: "that port does not check for revoked certificates",
};
