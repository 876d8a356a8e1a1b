/** A group of runbook lines that an operator pastes together. */
export interface Paste {
  /** The machines to run the lines on, in order. Undefined if the runbook does not specify any. */
  readonly machines: readonly string[] | undefined;
  /** The complete shell commands, each of which may span several lines. */
  readonly commands: readonly string[];
}

/**
 * Splits a shell block into pastes. A line `# on n1, n2` names the machines for the lines below it;
 * `# on admin` is the administrator's own.
 */
export function pastes(code: string): Paste[] {
  return code.split(/^(?=# on (?:n\d|admin$))/m).map((part) => {
    const machines = /^# on (admin$|n\d(?:, n\d)*)/m.exec(part)?.[1]?.split(", ");
    return { machines, commands: commandsOf(part) };
  });
}

/** Matches a line that the shell continues on the next one. */
const isOpen = /(?:&&|\|\||\||\\|\bdo)(?:\s+#.*)?$/;

function commandsOf(part: string): string[] {
  const commands: string[] = [];
  let begun = "";
  for (const line of part.split("\n")) {
    if (begun === "" && (line === "" || line.startsWith("#"))) continue;
    begun += `${begun === "" ? "" : "\n"}${line}`;
    const inLoop = /\bdo(?:\s+#.*)?$/m.test(begun) && !/^\s*done\b/m.test(begun);
    if (isOpen.test(line) || inLoop) continue;
    commands.push(begun);
    begun = "";
  }
  return commands;
}
