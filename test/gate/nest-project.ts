import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../cli/cli-run.ts";
import { codeBlocks } from "../readme/code-block.ts";

const run = promisify(execFile);

const dependencies = [
  ...["common", "core", "platform-express", "testing"].map((name) => `@nestjs/${name}@11`),
  ...["reflect-metadata@0.2", "rxjs@7", "pg@8", "@types/pg@8", "@types/node@26"],
  ...["typescript@5", "jest@29", "ts-jest@29", "@types/jest@29"],
];

/** The settings of a project that NestJS 10 generated. */
const compilerOptions = {
  module: "commonjs",
  target: "ES2021",
  outDir: "dist",
  strict: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
};

/** Serves the manual's service. With UNGATED, the work gets the pool instead of a gated transaction. */
const main = `import { Controller, Module, Param, Post } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { fenceGate } from "quorate";
import { AccountsService } from "./accounts.service";
import { ClientsModule } from "./clients";

if (process.env.UNGATED) {
  Object.assign(fenceGate, { transaction: (pool: unknown, _: unknown, work: Function) => work(pool) });
}

@Controller()
class Deposits {
  constructor(private readonly accounts: AccountsService) {}

  @Post(":id/:amount")
  deposit(@Param("id") id: string, @Param("amount") amount: string) {
    return this.accounts.deposit(Number(id), Number(amount));
  }
}

@Module({ imports: [ClientsModule], controllers: [Deposits], providers: [AccountsService] })
class App {}

NestFactory.create(App, { logger: false }).then(async (app) => {
  await app.listen(0, "127.0.0.1");
  console.log(await app.getUrl());
});
`;

/** What the manual says about Jest besides its example: fake timers, and errors from Node.js's own realm. */
const jestSpec = `import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "quorate";
import { startCluster } from "quorate/testing";

it("stops a leader's work, and locks under fake timers", async () => {
  const cluster = await startCluster();
  const quorate = await connect(cluster.endpoints);
  const stop = new AbortController();
  const work = (signal: AbortSignal) => Promise.all([sleep(60_000, 0, { signal }), stop.abort()]);
  expect(await quorate.runWhileLeading("/e", "me", work, { signal: stop.signal })).toBeUndefined();
  jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate"] });
  await quorate.withLock("/l", (_, lock) => quorate.put("/a", "1", { fence: lock }));
  jest.useRealTimers();
  await quorate.close();
  await cluster.close();
}, 60_000);
`;

/** Creates and compiles a CommonJS project from the files in `docs/frameworks.md` and the packed package. */
export async function createNestProject(folder: string): Promise<void> {
  mkdirSync(join(folder, "src"));
  const printed = codeBlocks(readFileSync(join(root, "docs/frameworks.md"), "utf8")).flatMap(({ code }) => {
    const path = /^\/\/ (src\/\S+)/.exec(code)?.[1];
    return path === undefined ? [] : [[path, code] as const];
  });
  const files = [
    ...printed,
    ["src/main.ts", main],
    ["src/jest.spec.ts", jestSpec],
    ["tsconfig.json", JSON.stringify({ compilerOptions })],
    ["package.json", JSON.stringify({ private: true, jest: { preset: "ts-jest", rootDir: "src" } })],
  ] as const;
  for (const [path, text] of files) writeFileSync(join(folder, path), text);
  const pack = ["pack", "--ignore-scripts", "--silent", "--pack-destination", folder];
  const archive = (await run("npm", pack, { cwd: root })).stdout.trim().split("\n").at(-1);
  const install = ["install", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"];
  await run("npm", [...install, `./${archive}`, ...dependencies], { cwd: folder });
  await run(process.execPath, ["node_modules/typescript/bin/tsc"], { cwd: folder }).catch((error) => {
    throw new Error(`the project does not compile: ${error.stdout}`);
  });
}
