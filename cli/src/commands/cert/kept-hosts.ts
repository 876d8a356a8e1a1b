import { existsSync } from "node:fs";
import type { Option } from "../../arguments/option.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { readCertificate } from "./files.ts";
import { distinctHosts, hasHost } from "./hosts.ts";

/** The only way to take a name out of a node's certificates. */
export const dropHostOption = {
  type: "string",
  multiple: true,
  value: "HOST",
  describe: "A name or address of the old certificates to leave out of the new ones; repeatable",
} as const satisfies Option;

/** The hosts that the certificates of every node have. */
export const LOCAL_HOSTS = ["localhost", "127.0.0.1", "::1"] as const;

/** How the names in a node's new certificates differ from those in its old ones. */
export interface HostChanges {
  readonly name: string;
  /** Hosts that they must have, besides the node's name and localhost. */
  readonly hosts: readonly string[];
  /** Hosts that they do not inherit. */
  readonly dropped: readonly string[];
}

/** The hosts for a certificate, and a warning for each old name that is not among them. */
export interface KeptHosts {
  readonly hosts: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Returns the hosts of a node's new certificates, given the files that they replace.
 *
 * Invariant: every name in those files is among the hosts, in `dropped`, or in a warning.
 */
export function hostsToCertify(changes: HostChanges, replaced: readonly string[]): KeptHosts {
  const { name, dropped } = changes;
  const own = [name, ...LOCAL_HOSTS];
  const old = replaced.map((file) => hostsIn(file, name));
  const inherited = old.flatMap(({ hosts }) => hosts);
  const hosts = distinctHosts([...own, ...distinctHosts(inherited, dropped), ...changes.hosts]);
  const notDropped = dropped.flatMap((host) => {
    if (hasHost(hosts, host)) return [`--drop-host: the certificates of ${name} need ${host}, and keep it`];
    return hasHost(inherited, host)
      ? []
      : [`--drop-host: the old certificates of ${name} did not have ${host}`];
  });
  const lost = old.flatMap(({ file, others, problem }) => {
    const names = distinctHosts(others, [...hosts, ...dropped]);
    if (problem !== undefined)
      return [`${problem}, so its names were not kept: add any missing ones with --host`];
    if (names.length === 0) return [];
    return [
      `${file} also had ${names.join(", ")}, which the new certificate lacks: if ${name} needs a host among them, add it with --host`,
    ];
  });
  return { hosts, warnings: [...notDropped, ...lost] };
}

/** The names in a certificate file. */
export interface OldNames {
  readonly file: string;
  /** The hosts that a node's next certificate inherits. */
  readonly hosts: readonly string[];
  /** Names that are not hosts, such as URIs, or that belong to another subject. */
  readonly others: readonly string[];
  /** Why the file cannot be read. */
  readonly problem?: string;
}

/**
 * Reads the names in a node's certificate; a missing file has none. Those of another subject are not
 * inherited, because the node could then impersonate it.
 */
export function hostsIn(file: string, node: string): OldNames {
  if (!existsSync(file)) return { file, hosts: [], others: [] };
  try {
    const { subject, subjectAltName } = readCertificate(file);
    const names = subjectAltName?.split(", ") ?? [];
    const isInherited = (each: string): boolean => subject === `CN=${node}` && HOST_KIND.test(each);
    return {
      file,
      hosts: names.filter(isInherited).map(nameText),
      others: names.filter((each) => !isInherited(each)).map(nameText),
    };
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    return { file, hosts: [], others: [], problem: error.message };
  }
}

const HOST_KIND = /^(?:DNS|IP Address):/;

function nameText(entry: string): string {
  if (!HOST_KIND.test(entry)) return entry;
  const name = entry.replace(HOST_KIND, "");
  // Names with special characters, such as commas, are JSON-encoded.
  return (name.startsWith('"') ? String(JSON.parse(name)) : name).toLowerCase();
}
