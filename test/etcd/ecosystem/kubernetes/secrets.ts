import { randomBytes } from "node:crypto";
import { forEach } from "../../../bench/load/loop.ts";
import { type Checks, must } from "../checks.ts";
import type { Store } from "../store.ts";
import { ControlPlane } from "./control-plane.ts";

/** The size of Helm's release records. */
const SECRET_BYTES = 100_000;
const WRITES_IN_FLIGHT = 4;
const PATH = "/api/v1/namespaces/default/secrets";

/** Checks that an API server starts on a store with many Secrets, which it loads in pages of 10,000. */
export async function tryManySecrets(store: Store, checks: Checks, megabytes: number): Promise<void> {
  const names = Array.from({ length: (megabytes * 1e6) / SECRET_BYTES }, (_, at) => `release-${at}`);
  const data = { release: randomBytes(SECRET_BYTES).toString("base64") };
  {
    await using plane = await ControlPlane.start(store);
    await checks.that(`${megabytes} MB of Secrets are written`, async () => {
      await forEach(names, WRITES_IN_FLIGHT, (name) =>
        plane.api.insist("POST", PATH, { metadata: { name }, data }),
      );
      return undefined;
    });
  }
  await checks.that("a new API server starts, and lists them from its cache and from the store", async () => {
    await using plane = await ControlPlane.start(store);
    for (const query of ["resourceVersion=0", "limit=10000"]) {
      const { items } = await plane.api.listMetadata(`${PATH}?${query}`);
      must(items.length === names.length, `${query} returned ${items.length} of ${names.length} Secrets`);
    }
    return `${names.length} Secrets`;
  });
}
