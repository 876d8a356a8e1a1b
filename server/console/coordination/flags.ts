import type { Entry } from "../api/messages.ts";
import { bytesOf, textOf } from "../keys/value.ts";

/** A feature flag, as its document defines it. */
export interface Flag {
  readonly name: string;
  readonly isOn: boolean;
  /** The default variant and its value. */
  readonly byDefault: string;
  readonly variants: readonly string[];
  /** Whether the flag has targeting rules. */
  readonly hasRules: boolean;
}

/** The flags of a document in flagd's format; empty for any other document. */
export function flagsIn(entry: Entry | undefined): Flag[] {
  const { flags } = objectIn(parsed(textOf(bytesOf(entry?.value)) ?? ""));
  return Object.entries(objectIn(flags)).map(([name, flag]) => {
    const { state, defaultVariant, variants, targeting } = objectIn(flag);
    const values = objectIn(variants);
    const chosen = typeof defaultVariant === "string" ? defaultVariant : "";
    return {
      name,
      isOn: state === "ENABLED",
      byDefault: Object.hasOwn(values, chosen) ? `${chosen}: ${JSON.stringify(values[chosen])}` : "",
      variants: Object.keys(values),
      hasRules: Object.keys(objectIn(targeting)).length > 0,
    };
  });
}

/** Parses JSON; undefined if it is invalid. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The fields of an object; empty for any other value. */
export function objectIn(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? { ...value } : {};
}
