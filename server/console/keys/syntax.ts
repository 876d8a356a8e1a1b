import { indented, jsonToken, type Language } from "./value.ts";
import { formattedYaml, yamlError } from "./yaml.ts";

/** Maximum length of YAML text to validate or format. Longer text would block the page for a second. */
const YAML_CHARACTERS_MAX = 262_144;

/** A syntax error, with its offset in the text. */
export interface SyntaxProblem {
  readonly at: number;
  readonly message: string;
}

/** Returns the first syntax error, or undefined if there is none. */
export function syntaxProblem(language: Language, text: string): SyntaxProblem | undefined {
  if (language === "text") return undefined;
  if (language === "yaml") {
    const error = text.length > YAML_CHARACTERS_MAX ? undefined : yamlError(text);
    return error && { at: error.at, message: `Invalid YAML: ${error.message}` };
  }
  try {
    JSON.parse(text.replace(/^\ufeff/, " "));
    return repeatedName(text);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return {
      at: Number(/position (\d+)/.exec(message)?.[1] ?? text.length),
      message: `Invalid JSON: ${message}`,
    };
  }
}

/** Finds a name that occurs twice in one object of valid JSON. Parsers keep only the last of its values. */
function repeatedName(text: string): SyntaxProblem | undefined {
  const objects: Set<string>[] = [];
  let last = { part: "", at: 0 };
  for (const { 0: part, index: at } of text.matchAll(jsonToken)) {
    if (part === "{") objects.push(new Set());
    else if (part === "}") objects.pop();
    else if (part === ":") {
      const name: string = JSON.parse(last.part);
      if (objects.at(-1)?.has(name))
        return { at: last.at, message: `Invalid JSON: the name ${last.part} occurs twice in one object` };
      objects.at(-1)?.add(name);
    }
    last = { part, at };
  }
  return undefined;
}

/** Indents a text without changing its numbers. Throws an Error if it is invalid or too long. */
export function formatted(language: Exclude<Language, "text">, text: string): string {
  const problem = syntaxProblem(language, text);
  if (problem !== undefined) throw new Error("Correct the syntax error before formatting.");
  if (language === "json")
    return `${/^\ufeff/.exec(text) ?? ""}${indented(text)}${text.endsWith("\n") ? "\n" : ""}`;
  if (text.length > YAML_CHARACTERS_MAX) throw new Error("The value is too long to format.");
  return formattedYaml(text);
}
