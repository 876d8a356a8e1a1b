/**
 * PostgreSQL's tokens, as far as they decide where a statement starts: a line comment, the start of a block
 * comment, the start of quoted text, a word, and any other character.
 */
const TOKEN = /--[^\n\r]*|\/\*|e'|\$(?!\d)[\w\x80-\uffff]*\$|[\w\x80-\uffff][\w$\x80-\uffff]*|\S/gi;

const CONTROL = /^(?:BEGIN|START|COMMIT|END|ABORT|PREPARE TRANSACTION|ROLLBACK(?!(?: \w+)? TO\b))\b/;

/** The number of leading tokens that identify a command, as in `ROLLBACK WORK TO`. */
const COMMAND_TOKENS = 3;

/** Returns the first command in `sql` that begins or ends a transaction. Savepoints do neither. */
export function transactionControlIn(sql: string): string | undefined {
  let head: string[] = [];
  let previous = "";
  // The statements in a function's `BEGIN ATOMIC … END` are part of its definition.
  let isInBody = false;
  for (const token of tokenize(sql)) {
    if (token === ";" && !isInBody) {
      if (CONTROL.test(head.join(" "))) break;
      head = [];
    } else if (head.length < COMMAND_TOKENS) head.push(token);
    if (head[0] === "CREATE" && previous === "BEGIN" && token === "ATOMIC") isInBody = true;
    if (token === "END" && (previous === ";" || previous === "ATOMIC")) isInBody = false;
    previous = token;
  }
  return CONTROL.exec(head.join(" "))?.[0];
}

/** Yields the tokens in upper case, without comments. Quoted text yields its opening quote. */
function* tokenize(sql: string): Generator<string> {
  const tokens = new RegExp(TOKEN);
  for (let match = tokens.exec(sql); match !== null; match = tokens.exec(sql)) {
    const [token] = match;
    tokens.lastIndex = skipCommentOrQuote(token, sql, tokens.lastIndex);
    if (token !== "/*" && !token.startsWith("--")) yield token.toUpperCase();
  }
}

/** Returns the end of the comment or quoted text that `token` opens, or `from` if it opens none. */
function skipCommentOrQuote(token: string, sql: string, from: number): number {
  if (/^(?:['"]|\$.*\$)$/.test(token)) {
    const closing = sql.indexOf(token, from);
    return closing < 0 ? sql.length : closing + token.length;
  }
  if (!/^(?:\/\*|e')$/i.test(token)) return from;
  const marks = token === "/*" ? /\/\*|\*\//g : /\\.|''|'/gs;
  marks.lastIndex = from;
  for (let depth = 1; depth > 0;) {
    const mark = marks.exec(sql)?.[0];
    if (mark === undefined) return sql.length;
    if (mark === "/*") depth += 1;
    else if (mark === "*/" || mark === "'") depth -= 1;
  }
  return marks.lastIndex;
}
