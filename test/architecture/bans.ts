import { isPure } from "./arrows.ts";
import { isTestFile, type SourceFile, type Violation } from "./source-file.ts";
import { type Token, tokenize } from "./tokens.ts";

/** Globals that pure code must not use, and what to do instead. */
const impureNames: ReadonlyMap<string, string> = new Map([
  ["performance", "count ticks"],
  ["setTimeout", "count ticks"],
  ["setInterval", "count ticks"],
  ["setImmediate", "return the work to do"],
  ["queueMicrotask", "return the work to do"],
  ["process", "take options as arguments"],
  ["Buffer", "use Uint8Array"],
  ["crypto", "take randomness as an argument"],
  ["fetch", "return the work to do"],
  ["console", "return what is worth telling"],
]);

/** Members that pure code must not use, though their objects are allowed. */
const impureMembers: ReadonlyMap<string, string> = new Map([
  ["Date.now", "count ticks, or take the time as an argument"],
  ["Math.random", "take a seeded generator as an argument"],
]);

/** File and folder names that are too generic. */
const emptyNames = /^(?:utils?|helpers?|common|misc|shared)$/;

/** Members of a node that only the operations layer may use, and what an API uses instead. */
const nodeInternals: ReadonlyMap<string, string> = new Map([
  ["machine", "read through operations.state"],
  ["submit", "add a method to Operations"],
  ["submitBody", "add a method to Operations"],
  ["administer", "call operations.cluster.changeMembers"],
  ["audit", "serve the call through Guard or Operations, which audit it"],
  ["Node", "take a NodeInfo, and reach the state and the log through Operations"],
]);

const testFunctions = new Set(["it", "test", "describe", "suite", "bench"]);

const otherWaits = new Set(["vi.waitFor", "vi.waitUntil", "expect.poll"]);

/** Minimum length of a reason, in characters. */
const REASON_LENGTH_MIN = 10;

/** Every banned construct in a file. Each message says what to do instead. */
export function banViolations(file: SourceFile): Violation[] {
  const tokens = tokenize(file.source);
  const code = tokens.filter((token) => token.kind !== "comment");
  return [
    ...nameProblems(file.path),
    ...tokens.filter(({ kind }) => kind === "comment").flatMap(commentProblems),
    ...code.flatMap((token, at) => codeProblems(code, token, at)),
    ...(isPure(file.path) ? code.flatMap((token, at) => purityProblems(code, token, at)) : []),
    ...(mayNotSpawn(file.path) ? code.flatMap((token, at) => spawnProblems(code, token, at)) : []),
    ...(isApi(file.path) ? code.flatMap((token, at) => apiProblems(code, token, at)) : []),
  ].map((problem) => ({ path: file.path, ...problem }));
}

type Problem = Omit<Violation, "path">;

function mayNotSpawn(path: string): boolean {
  return path.startsWith("test/") && path !== "test/test-process.ts";
}

function spawnProblems(code: readonly Token[], { kind, text, line }: Token, at: number): Problem[] {
  if (kind !== "word" || text !== "spawn" || code[at + 1]?.text !== "(") return [];
  return [{ line, message: "uses spawn, whose process may outlive the test: use test/test-process.ts" }];
}

function isApi(path: string): boolean {
  return path.startsWith("server/src/api/") && !isTestFile(path);
}

function apiProblems(code: readonly Token[], { kind, text, line }: Token, at: number): Problem[] {
  // These do not count as uses: a key in an object literal, and the protocol message in `Node as WireNode`.
  if (
    code[at + 1]?.text === (text === "Node" ? "as" : ":") &&
    (text === "Node" || text === "audit") &&
    code[at - 1]?.text !== "."
  )
    return [];
  const instead = kind === "word" ? nodeInternals.get(text) : undefined;
  return instead === undefined ? [] : [{ line, message: `uses ${text}: an API only translates; ${instead}` }];
}

function nameProblems(path: string): Problem[] {
  const parts = path.split("/").map((part) => part.split(".", 1)[0] ?? "");
  // The workspace `common` is the one exception.
  const empty = parts.slice(parts[0] === "common" ? 1 : 0).find((part) => emptyNames.test(part));
  if (empty === undefined) return [];
  return [{ line: 0, message: `is named "${empty}": name it after what is inside` }];
}

function commentProblems({ text, line }: Token): Problem[] {
  if (/@ts-(?:nocheck)/.test(text)) {
    return [{ line, message: "silences the compiler: fix the type, or narrow with a check" }];
  }
  const ignore = /biome-ignore(?:-all|-start|-end)?\s+\S+?(?::\s*([\s\S]*))?$/.exec(
    text.replace(/\*\/$/, "").trim(),
  );
  if (ignore === null || (ignore[1] ?? "").trim().length >= REASON_LENGTH_MIN) return [];
  return [
    { line, message: "ignores the linter without a reason: fix it, or write `biome-ignore RULE: why`" },
  ];
}

function codeProblems(code: readonly Token[], { kind, text, line }: Token, at: number): Problem[] {
  if (kind !== "word") return [];
  const before = code[at - 1]?.text;
  const after = code[at + 1]?.text;
  if (text === "private" && before !== "." && after !== "constructor" && /^[\w*]/.test(after ?? "")) {
    return [{ line, message: "has a member that is private to the compiler only: name it #member" }];
  }
  if (text === "todo" && before === "." && testFunctions.has(code[at - 2]?.text ?? "")) {
    return [{ line, message: `uses ${code[at - 2]?.text}.todo: write the test` }];
  }
  const member = `${code[at - 2]?.text}${before}${text}`;
  if (otherWaits.has(member)) {
    return [{ line, message: `uses ${member}, which has a timeout of its own: use test/eventually.ts` }];
  }
  return [];
}

function purityProblems(code: readonly Token[], { kind, text, line }: Token, at: number): Problem[] {
  if (kind !== "word" || code[at - 1]?.text === ".") return [];
  const member = `${text}.${code[at + 2]?.text}`;
  const forMember = code[at + 1]?.text === "." ? impureMembers.get(member) : undefined;
  if (forMember !== undefined) return [{ line, message: `uses ${member}: pure code must not; ${forMember}` }];
  if (text === "Date" && code[at - 1]?.text === "new") {
    return [{ line, message: "uses new Date: pure code must not; take the time as an argument" }];
  }
  // Ignore properties and methods that merely share the global's name.
  const declared = code[at + 1]?.text === ":" || code[at + 1]?.text === "?";
  const forName = declared ? undefined : impureNames.get(text);
  return forName === undefined ? [] : [{ line, message: `uses ${text}: pure code must not; ${forName}` }];
}
