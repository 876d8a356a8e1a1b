import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Installation } from "./installation.ts";
import type { Manual } from "./manual.ts";

/** Makes an application's credentials by the manual, and checks that they admit it to its own keys only. */
export async function connectApplication(installation: Installation, manual: Manual): Promise<void> {
  manual.follow("Connecting an application", installation);
  const saved = (name: string): string => readFileSync(join(manual.directory, name), "utf8");
  assert.match(saved("ca.crt"), /BEGIN CERTIFICATE/);
  const put = (key: string): string =>
    installation.quorate("put", key, "paid", "--token", saved("token").trim());
  put("/invoices/1");
  assert.throws(() => put("/orders/1"), { status: 8 });
}
