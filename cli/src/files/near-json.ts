import type { Document, Scalar } from "yaml";

type Yaml = Pick<typeof import("yaml"), "visit" | "isScalar" | "isCollection">;

/** Non-finite numbers, which JavaScript and Python print but which are not valid JSON. */
export const nonFinite = /^[-+]?(?:NaN|Infinity)$/;

/** A comment after a JSON literal: YAML reads both as one string. */
const commentedLiteral = /^(?:true|false|null|-?\d[\d.eE+-]*)\s*\/(?:\/|\*.*\*\/$)/;

/** Whether a pair is written as in JSON: in braces, with its key in double quotes. */
export function isJsonPair(yaml: Yaml, map: unknown, key: unknown): boolean {
  return yaml.isCollection(map) && map.flow === true && yaml.isScalar(key) && key.type === "QUOTE_DOUBLE";
}

/**
 * Detects JSON typos that YAML would accept with an unintended meaning. Describes the first one, or returns
 * undefined. Harmless forms, such as `{requests: 100,}`, are allowed. Set `isJson` if the file name indicates
 * JSON; string values must then be quoted.
 */
export function misreadJson(yaml: Yaml, document: Document, isJson: boolean): string | undefined {
  const isPlainString = (node: unknown): node is Scalar<string> =>
    yaml.isScalar(node) && node.type === "PLAIN" && typeof node.value === "string";
  const isFlow = (node: unknown): boolean => yaml.isCollection(node) && node.flow === true;
  let problem: string | undefined;
  yaml.visit(document, {
    Pair(_, { key, value }, path) {
      const map = path.at(-1);
      const isEmpty = yaml.isScalar(value) && value.value === null && value.source === "";
      if (isEmpty && (isJson ? isFlow(map) : isJsonPair(yaml, map, key))) {
        problem ??= `${JSON.stringify(String(key))} has no value after its colon: write null if that is intended`;
      }
      // A tag such as `!!set` says that the author meant YAML.
      if (value !== null || !yaml.isCollection(map) || map.flow !== true || map.tag !== undefined) return;
      problem ??= `${JSON.stringify(String(key))} would become a field without a value: put a colon and a space after a name, and no comma inside a number`;
    },
    Scalar(place, node, path) {
      if (!isPlainString(node)) return;
      const inFlow = path.some(isFlow);
      const shown = JSON.stringify(node.value);
      if (
        commentedLiteral.test(node.value) ||
        (inFlow && /^\/[/*].*\s|\s\/\/|\s\/\*.*\*\//.test(node.value))
      ) {
        problem ??= `${shown} has a comment with a slash, which JSON does not allow: remove it, or quote the string`;
      } else if (inFlow && /^[“”„‘’].*[“”‘’]$/.test(node.value)) {
        problem ??= `${node.value} has curly quotes, which would become part of the text: write "straight" ones`;
      } else if (place === "key") return;
      else if (nonFinite.test(node.value) && (inFlow || path.length === 1)) {
        problem ??= `JSON has no number ${node.value}: write null, or ${shown} for a string`;
      } else if (inFlow && isJson) {
        problem ??= `${node.value} is not a JSON value: write ${shown} for a string`;
      }
    },
  });
  return problem;
}
