import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { nearest } from "#common/nearest";
import { decodeTextFile } from "#common/text-encoding";
import { ConfigurationError } from "./configuration-error.ts";
import { foreignOptions } from "./foreign-options.ts";

/** Returns the error message for an unknown option, suggesting the closest match. */
export function unknownOption(given: string, known: readonly string[]): string {
  // spaceBytesMax and SPACE_BYTES_MAX mean the same option.
  const spelled = given
    .replace(/([a-z])([A-Z])/g, "$1-$2")
    .replaceAll("_", "-")
    .toLowerCase();
  const ours = known.find((name) => name === foreignOptions.get(spelled));
  const near = ours ?? nearest(spelled, known);
  return `there is no option "${given}"${near === undefined ? "" : `; did you mean "${near}"?`}`;
}

/**
 * Reads a YAML or JSON configuration file that maps flag names to values. Lists are joined with commas.
 *
 * @throws ConfigurationError if the file cannot be read or parsed, or contains an unknown option.
 */
export function readConfigurationFile(path: string, known: readonly string[]): ReadonlyMap<string, string> {
  const given = parsed(path);
  if (given === null || given === "") return new Map();
  if (typeof given !== "object" || Array.isArray(given)) {
    throw new ConfigurationError(`${path} must map option names to values, for example "name: n1"`);
  }
  return new Map(
    Object.entries(given).map(([name, value]) => {
      if (!known.includes(name)) throw new ConfigurationError(`${path}: ${unknownOption(name, known)}`);
      const parts: readonly unknown[] = Array.isArray(value) ? value : [value];
      if (!parts.every((part) => typeof part === "string")) {
        throw new ConfigurationError(`${path}: ${name} must be a string, a number or a list of them`);
      }
      return [name, parts.join(",")];
    }),
  );
}

/** Parses the file as YAML, which includes JSON. */
function parsed(path: string): unknown {
  try {
    const text = decodeTextFile(readFileSync(path));
    // In this schema every value stays the text that was written: a token of 0123 does not become a number.
    return parse(text, { schema: "failsafe", logLevel: "error" });
  } catch (cause) {
    const [problem] = (cause instanceof Error ? cause.message : String(cause)).split("\n");
    throw new ConfigurationError(
      `--config: cannot read ${path}: ${problem?.replace(/:$|; please use YAML.*/, "")}`,
      { cause },
    );
  }
}
