import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../cli/cli-run.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { type Broken, placeOf } from "./released.ts";

const run = promisify(execFile);

/**
 * Types that programs pass in or match on, which must still accept all old values. All other types are
 * outputs.
 */
const given =
  /(?:Options|Spec|Branches|Choice|Limits|Ownership|Compare|Op|Schemas|Condition|Update|ErrorCode)$/;

const client = `import { connect } from "@quorate/sdk";
export const quorate = await connect(process.env.QUORATE_ENDPOINTS ?? "");`;

const compilerOptions = {
  strict: true,
  target: "ES2022",
  lib: ["ES2023", "ESNext.Disposable"],
  module: "NodeNext",
  types: ["node"],
  noEmit: true,
  skipLibCheck: true,
  exactOptionalPropertyTypes: true,
};

/** Maps the entry points of both packages to their declarations in this checkout. */
function entryPoints(): Record<string, string[]> {
  const { exports }: { exports: Record<string, string> } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  return Object.fromEntries(
    Object.entries(exports).flatMap(([entry, file]) =>
      ["quorate", "@quorate/sdk"].map((name) => [
        entry.replace(".", name),
        [join(root, file.replace(/js$/, "d.ts"))],
      ]),
    ),
  );
}

/** An exported name, and whether it is generic. Generic types cannot be compared without type arguments. */
interface Exported {
  readonly name: string;
  readonly isValue: boolean;
  readonly isGeneric: boolean;
}

function exportsOf(declarations: string, index = "index.d.ts"): Exported[] {
  const text = readFileSync(join(declarations, index), "utf8");
  const named = [...text.matchAll(/export (type )?\{([^}]*)\} from "(\.[^"]*)\.js"/g)].flatMap(
    ([, allTypes, names = "", file = ""]) => {
      const source = readFileSync(join(declarations, `${file}.d.ts`), "utf8");
      return names.split(",").flatMap((each) => {
        const name = each.trim().replace(/^type /, "");
        if (name === "") return [];
        const isValue = allTypes === undefined && !each.trim().startsWith("type ");
        return [{ name, isValue, isGeneric: new RegExp(`\\b${name}<`).test(source) }];
      });
    },
  );
  const whole = [...text.matchAll(/export \* from "(\.[^"]*)\.js"/g)].flatMap(([, file = ""]) =>
    [
      ...readFileSync(join(declarations, `${file}.d.ts`), "utf8").matchAll(/^export declare class (\w+)/gm),
    ].map(([, name = ""]) => ({ name, isValue: true, isGeneric: false })),
  );
  return [...named, ...whole];
}

/** Adds newer error codes to a version's declarations, since programs must tolerate new codes. */
function allowNewCodes(declarations: string): void {
  const file = join(declarations, "errors", "quorate-error.d.ts");
  const text = readFileSync(file, "utf8");
  const grown = text.replace(
    /(export type QuorateErrorCode = [^;]*);/,
    '$1 | import("@quorate/sdk").QuorateErrorCode;',
  );
  writeFileSync(file, grown);
}

/** Generates one line per export, which compiles only if the export is still compatible. */
function comparison(exported: readonly Exported[]): string[] {
  return [
    'import type * as Old from "./sdk/index.js"; import type * as New from "@quorate/sdk";',
    // TypeScript compares methods bivariantly, so convert them to functions. A call may accept more, and may
    // return more fields.
    "type Strict<T> = { [K in keyof T]: T[K] extends (...given: infer G) => infer R ? (...given: G) => R : T[K] };",
    ...exported.map(({ name, isValue, isGeneric }) => {
      if (isGeneric) return `export type { ${name} } from "@quorate/sdk";`;
      if (isValue && /^[a-z]/.test(name)) {
        return `export const ${name} = (value: typeof New.${name}): unknown => value satisfies typeof Old.${name};`;
      }
      const [from, to] = given.test(name)
        ? [`Old.${name}`, `New.${name}`]
        : [`Strict<New.${name}>`, `Strict<Old.${name}>`];
      return `export const ${name} = (value: ${from}): unknown => value satisfies ${to};`;
    }),
  ];
}

/** A compiler error. */
interface Cause {
  readonly file: string;
  readonly line: number;
  readonly message: string;
}

/**
 * The root causes of the compiler's errors. A changed member breaks every type and program that uses it, so
 * only the error with the shortest path to that member is kept.
 */
export function causesIn(stdout: string): Cause[] {
  const causes = new Map<string, Cause & { readonly steps: number; readonly member: string | undefined }>();
  for (const error of stdout.split(/\n(?=\S)/)) {
    const [, file = "", line, chain] =
      /^(.+)\((\d+),\d+\): error \w+: ([\s\S]*)$/.exec(error.trimEnd()) ?? [];
    if (chain === undefined) continue;
    const steps = chain
      .replace(/import\("[^"]*"\)\./g, "")
      .replace(/Strict<(\w+)>/g, "$1")
      .replace(/'"[^"]*"'/g, "'@quorate/sdk'")
      .split(/\n\s*/);
    const members = [
      ...steps.join("\n").matchAll(/(?:roperty|member|types of|returned by) '(?:\w+\.)*(\w+)/g),
    ];
    const member = members.at(-1)?.[1];
    const last = steps.at(-1) ?? "";
    const message = member === undefined || last.includes(`'${member}'`) ? last : `${member}: ${last}`;
    const key = member ?? message;
    if ((causes.get(key)?.steps ?? Number.POSITIVE_INFINITY) > steps.length) {
      causes.set(key, { file, line: Number(line), message, member, steps: steps.length });
    }
  }
  // Prefer errors that name a member. An error for a union type names none, but the union's constituent types
  // have their own errors.
  const found = [...causes.values()];
  const telling = found.filter(({ member, file }) => member !== undefined || file !== "types.ts");
  return telling.length > 0 ? telling : found;
}

/**
 * Reports type changes that break programs written against a version. `folder` holds its declarations and
 * documentation.
 */
export async function brokenTypes(version: string, folder: string): Promise<Broken[]> {
  const programs = join(folder, "programs");
  mkdirSync(programs);
  if (!existsSync(join(folder, "node_modules"))) {
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  }
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  const blocksOf = (file: string): string[] =>
    codeBlocks(readFileSync(join(folder, "docs", file), "utf8")).flatMap(({ language, code }) =>
      language === "ts" ? [code] : [],
    );
  writeFileSync(join(programs, "client.ts"), client);
  // Each recipe is a separate program. In other documents, all code blocks form a single program.
  for (const file of readdirSync(join(folder, "docs")).filter((name) => name !== "recipes.md")) {
    writeFileSync(join(programs, file.replace(".md", ".ts")), blocksOf(file).join("\n"));
  }
  for (const [at, code] of blocksOf("recipes.md").entries()) {
    writeFileSync(join(programs, `recipes-${at + 1}.ts`), `import { quorate } from "./client.js";\n${code}`);
  }
  allowNewCodes(join(folder, "sdk"));
  const exported = exportsOf(join(folder, "sdk"));
  const lines = comparison(exported);
  writeFileSync(join(folder, "types.ts"), lines.join("\n"));
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({
      compilerOptions: { ...compilerOptions, paths: entryPoints() },
      include: ["types.ts", "programs"],
    }),
  );
  const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
  const { stdout, failed } = await run(process.execPath, [tsc, "-p", folder, "--pretty", "false"], {
    cwd: folder,
  }).then(
    ({ stdout }) => ({ stdout, failed: false }),
    ({ stdout }: { stdout: string }) => ({ stdout, failed: true }),
  );
  const broken = causesIn(stdout).map(({ file, line, message }) => {
    const name = file === "types.ts" ? exported[line - lines.length + exported.length - 1]?.name : undefined;
    const text = file.replace(/^programs\/([A-Za-z]+).*$/, "$1.md");
    return {
      what: `${name === undefined ? "a program no longer compiles" : `\`${name}\` of @quorate/sdk`}: ${message}`,
      promised: placeOf(version, `interface.tar.gz: ${name === undefined ? text : "sdk"}`),
    };
  });
  if (failed && broken.length === 0) throw new Error(`the compiler did not come to an end: ${stdout}`);
  return broken;
}
