import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Unauthenticated } from "#sdk";
import { WAIT_TIMEOUT_MS } from "../eventually.ts";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("a lost administrator token: an operator with machine access creates a new one, once, and it is audited", async () => {
  await using machines = await Machines.start({ "audit-log": "/var/lib/quorate/audit.log" });
  const page = new Page("lost-administrator");
  {
    await using root = await machines.connect();
    await root.auth.setUser("anna", ["administrator"]);
    await using anna = await machines.connect({ token: (await root.auth.createToken("anna")).secret });
    await anna.auth.deleteUser("root");
  }
  await machines.expectSymptoms(page, "quorate user list");
  await machines.follow(page, "Check");
  const n1 = machines.machine("n1");
  const copied = { "quorate_…": "" };
  await machines.follow(page, "Fix", copied, (output) => {
    copied["quorate_…"] = /quorate_[0-9a-f]+/.exec(output)?.[0] ?? copied["quorate_…"];
  });
  const token = copied["quorate_…"];
  await machines.follow(page, "Afterwards");
  await machines.expectHealthy();
  await using root = await machines.connect();
  expect(await root.auth.whoAmI()).toMatchObject({ enabled: true, user: "root", administrator: true });
  expect((await root.auth.listUsers()).map(({ name }) => name)).toEqual(["anna", "root"]);

  // The next start must not recreate the token.
  for (const { id, user } of await root.auth.listTokens()) {
    if (user === "root") await root.auth.deleteToken(id);
  }
  await n1.end("SIGTERM");
  const files = readdirSync(n1.dataDir).filter((name) => statSync(join(n1.dataDir, name)).isFile());
  expect(files).not.toContain("administrator.json");
  const texts = files.map((name) => readFileSync(join(n1.dataDir, name), "latin1"));
  expect([...texts, n1.log].filter((text) => text.includes(token))).toEqual([]);
  expect(readFileSync(join(n1.dataDir, "audit.log"), "utf8")).toMatch(
    /"node":"n1","user":"","address":"","call":"auth regain","subjects":\["root"\],"outcome":"ok"/,
  );
  n1.start();
  // The rejection is final only when it comes from every node, so this waits until n1 serves again.
  await expect(root.auth.listTokens({ timeoutMs: WAIT_TIMEOUT_MS })).rejects.toThrow(Unauthenticated);
});
