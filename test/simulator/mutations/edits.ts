import type { Edit, Patch } from "./mutation.ts";

const TOKEN = /#?[A-Za-z_$][\w$]*|\d+|\S/g;
/** What the formatter may add or remove between two tokens when a line gets longer or shorter. */
const LAYOUT = "\\s*";
const OPTIONAL_COMMA = "(?:,\\s*)?";

/** Applies a patch's edits of one file. @throws Error unless each edit fits exactly one place. */
export function applyEdits(patch: Patch, file: string, source: string): string {
  let code = source;
  for (const edit of patch.edits.filter((each) => each.file === file)) {
    const exact = code.split(edit.find);
    const results = exact.length === 2 ? [exact.join(edit.replace)] : inAnyLayout(edit, code);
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

/** Returns the edited code for each place that has the same tokens as the text to replace. */
function inAnyLayout({ find, replace }: Edit, code: string): string[] {
  const tokens = find.replace(/,(?=\s*[)\]}])/g, "").match(TOKEN) ?? [];
  const pattern = tokens.map(
    (token, at) => (at > 0 && /[)\]}]/.test(token) ? OPTIONAL_COMMA : "") + literal(token),
  );
  return [...code.matchAll(new RegExp(pattern.join(LAYOUT), "g"))].map(
    ({ 0: found, index }) => code.slice(0, index) + replace + code.slice(index + found.length),
  );
}

function literal(token: string): string {
  return token.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
