import type { StandardSchemaV1 } from "@standard-schema/spec";
import { flagsProblem } from "#common/recipes/flag-rules";

/** Any JSON value. It is readonly so that `as const` values are assignable to it. */
export type Json =
  string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json | undefined };

/** A flag, as flagd defines it: https://flagd.dev/reference/flag-definitions/ */
export interface FlagDefinition {
  /** A disabled flag evaluates to the caller's default value. */
  readonly state: "ENABLED" | "DISABLED";
  /** The flag's possible values by name, all of one type. */
  readonly variants: Readonly<Record<string, Json>>;
  /** The variant to use if `targeting` selects none. */
  readonly defaultVariant?: string | null;
  /** A JsonLogic rule that selects a variant. Use the `fractional` operation for percentage rollouts. */
  readonly targeting?: Readonly<Record<string, Json>>;
  readonly metadata?: Readonly<Record<string, string | number | boolean>>;
}

/** The document with all flags. */
export interface FlagDefinitions {
  readonly flags: Readonly<Record<string, FlagDefinition>>;
  /** Rules that several flags refer to by `{ "$ref": name }`. */
  readonly $evaluators?: Readonly<Record<string, Json>>;
  readonly metadata?: Readonly<Record<string, string | number | boolean>>;
}

/** The schema of the flags document. A missing document means no flags. */
const definitions: StandardSchemaV1<FlagDefinitions | undefined, FlagDefinitions> = {
  "~standard": {
    version: 1,
    vendor: "quorate",
    validate: (value) => {
      if (value === undefined) return { value: { flags: {} } };
      const message = flagsProblem(value);
      if (message !== undefined) return { issues: [{ message }] };
      return areDefinitions(value) ? { value } : { issues: [{ message: "it has no `flags`" }] };
    },
  },
};

function areDefinitions(value: unknown): value is FlagDefinitions {
  return typeof value === "object" && value !== null && "flags" in value;
}

/**
 * The schemas of a configuration with feature flags, for publishing them:
 *
 * @example const config = await quorate.config("/flags/shop", flagSchemas); await config.publish({ flags: {
 * flags: { dark: { state: "ENABLED", variants: { on: true }, defaultVariant: "on" } } } });
 */
export const flagSchemas = { flags: definitions };
