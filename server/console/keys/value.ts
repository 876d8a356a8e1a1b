/** The forms in which a value can be shown. */
export type Form = "json" | "yaml" | "text" | "hex";

/** The maximum length of a text converted between JSON and YAML. More would take a second. */
const CONVERTED_CHARACTERS_MAX = 262_144;

/** Maximum number of bytes shown in a hex dump. More would not be useful on screen. */
const HEX_BYTES_MAX = 16_384;

/** Decodes a base64 field. */
export function bytesOf(field: string | undefined): Uint8Array<ArrayBuffer> {
  const binary = atob(field ?? "");
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < binary.length; at += 1) bytes[at] = binary.charCodeAt(at);
  return bytes;
}

/** Encodes text as a base64 field. */
export function fieldOf(text: string): string {
  return fieldOfBytes(new TextEncoder().encode(text));
}

/** Encodes bytes as a base64 field. */
export function fieldOfBytes(bytes: Uint8Array): string {
  let binary = "";
  for (let at = 0; at < bytes.length; at += 8_192) {
    binary += String.fromCharCode(...bytes.subarray(at, at + 8_192));
  }
  return btoa(binary);
}

/** Decodes bytes as UTF-8; undefined if they are not text. */
export function textOf(bytes: Uint8Array<ArrayBuffer>): string | undefined {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Whether the text is a JSON object or list. */
export function isJson(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Pretty-prints the text as JSON. Returns undefined unless it is a JSON object or array. */
export function jsonOf(text: string | undefined): string | undefined {
  return text !== undefined && isJson(text) ? indented(text) : undefined;
}

/** Matches a JSON token: a string, punctuation, a number or a literal. */
export const jsonToken = /"(?:[^"\\]+|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Unescapes non-ASCII characters in a JSON string, which some programs write as escapes. */
function readable(part: string): string {
  return part.includes("\\u") ? JSON.stringify(JSON.parse(part)) : part;
}

/**
 * Indents valid JSON, one value per line. Numbers are copied verbatim, since parsing would round long ones.
 */
export function indented(text: string): string {
  let shown = "";
  let depth = 0;
  let last = "";
  for (const [part] of text.matchAll(jsonToken)) {
    const isEnd = part === "}" || part === "]";
    if (isEnd) depth -= 1;
    const isEmpty = isEnd && (last === "{" || last === "[");
    if (!isEmpty && (isEnd || last === "{" || last === "[" || last === ","))
      shown += `\n${"  ".repeat(depth)}`;
    shown += part === ":" ? ": " : readable(part);
    if (part === "{" || part === "[") depth += 1;
    last = part;
  }
  return shown;
}

/** Detects YAML by a first line with a comment, a document marker, a list item or a mapping key. */
const likeYaml = /^\s*(?:#|---\s|- |[\w./-]+:(?:\s|$))/;

/** The formats in which a value can be shown, the most informative first. */
export function formsOf(bytes: Uint8Array<ArrayBuffer>): readonly Form[] {
  const text = textOf(bytes);
  if (text === undefined) return ["hex"];
  const isShort = text.length <= CONVERTED_CHARACTERS_MAX;
  if (isJson(text)) return isShort ? ["json", "yaml", "text", "hex"] : ["json", "text", "hex"];
  return isShort && likeYaml.test(text) ? ["yaml", "json", "hex"] : ["text", "hex"];
}

/** A hex dump with sixteen bytes per line: offset, hexadecimal digits and text. */
export function hexOf(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < Math.min(bytes.length, HEX_BYTES_MAX); at += 16) {
    const part = [...bytes.subarray(at, at + 16)];
    const digits = part.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const text = part.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : "·")).join("");
    lines.push(`${at.toString(16).padStart(6, "0")}  ${digits.padEnd(47)}  ${text}`);
  }
  if (bytes.length > HEX_BYTES_MAX) lines.push(`… ${bytes.length - HEX_BYTES_MAX} more bytes`);
  return lines.join("\n");
}

/** Formats a value for display in the given form. */
export function shownAs(form: Form, bytes: Uint8Array<ArrayBuffer>): string {
  const text = textOf(bytes);
  if (form === "hex" || text === undefined) return hexOf(bytes);
  return form === "json" ? (jsonOf(text) ?? text) : text;
}

/** The languages of the editor. */
export type Language = "json" | "yaml" | "text";

/** Guesses the language of a text. One that begins like JSON counts as JSON, even if it is invalid. */
export function languageOf(text: string): Language {
  if (/^\s*(?:\{|\[\s*[[{"\d\]])/.test(text) || isJson(text)) return "json";
  return likeYaml.test(text) && !text.startsWith("#!") ? "yaml" : "text";
}
