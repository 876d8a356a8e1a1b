import { readFileSync } from "node:fs";
import { examplesOf } from "./code-block.ts";

/** The endpoints of a local cluster, as they appear in README's program. */
const PRINTED_ENDPOINTS = '"127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420"';

/** A program that is made of a page's examples. It connects to `QUORATE_ENDPOINTS`. */
export interface Example {
  readonly name: string;
  /** The source of `main.ts`, which may use `await` at its top level. */
  readonly main: string;
  /** The sources of the other modules, by name. */
  readonly modules?: Readonly<Record<string, string>>;
  /** The lines that it prints. */
  readonly output: readonly unknown[];
}

/** The expression with which an example gets its endpoints. */
export const ENDPOINTS = 'process.env.QUORATE_ENDPOINTS ?? ""';

/** README's program. */
export function readmeExample(page: string): Example {
  const code = examplesOf(readFileSync(page, "utf8"), "js").join("\n");
  if (!code.includes(PRINTED_ENDPOINTS)) throw new Error(`${page} does not connect to ${PRINTED_ENDPOINTS}`);
  return {
    name: "README",
    main: code.replace(PRINTED_ENDPOINTS, ENDPOINTS),
    output: ["postgres://db1", "worker-1"],
  };
}
