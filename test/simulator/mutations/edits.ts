import type { Edit, Patch } from "./mutation.ts";

const NAME = /#?[A-Za-z_$][\w$]*/g;
/** What the formatter may add or remove between two tokens when a line gets longer or shorter. */
const LAYOUT = "\\s*";
const OPTIONAL_COMMA = "(?:,\\s*)?";

/** Applies a patch's edits of one file. @throws Error unless each edit fits exactly one place. */
export function applyEdits(patch: Patch, file: string, source: string): string {
  const names = new Set(source.match(NAME));
  let code = source;
  for (const edit of patch.edits.filter((each) => each.file === file)) {
    const exact = code.split(edit.find);
    const results = exact.length === 2 ? [exact.join(edit.replace)] : afterRenames(edit, code, names);
    const [result] = results;
    if (result === undefined || results.length > 1) {
      throw new Error(
        `mutation ${patch.name}: the text to replace occurs ${results.length} times in ${file}, not once: ${edit.find}`,
      );
    }
    code = result;
  }
  return code;
}

/**
 * Returns the edited code for each place that fits. A name that the file no longer has counts as renamed: it
 * fits any name, and the replacement gets that name too.
 */
function afterRenames({ find, replace }: Edit, code: string, names: ReadonlySet<string>): string[] {
  const renamed = [...new Set(find.match(NAME))].filter((name) => !names.has(name));
  const seen = new Set<string>();
  const patternOf = (token: string): string => {
    if (!renamed.includes(token)) return literal(token);
    const group = `name${renamed.indexOf(token)}`;
    if (seen.has(token)) return `\\k<${group}>`;
    seen.add(token);
    return `(?<![\\w$#])(?<${group}>${NAME.source})(?![\\w$])`;
  };
  const tokens = find.replace(/,(?=\s*[)\]}])/g, "").match(new RegExp(`${NAME.source}|\\d+|\\S`, "g")) ?? [];
  const pattern = tokens.map(
    (token, at) => (at > 0 && /[)\]}]/.test(token) ? OPTIONAL_COMMA : "") + patternOf(token),
  );
  return [...code.matchAll(new RegExp(pattern.join(LAYOUT), "g"))].map(({ 0: found, index, groups }) => {
    const text = replace.replace(NAME, (name) => groups?.[`name${renamed.indexOf(name)}`] ?? name);
    return code.slice(0, index) + text + code.slice(index + found.length);
  });
}

function literal(token: string): string {
  return token.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
