import { parseArgs } from "node:util";
import { checkoutOf } from "../../promises/checkout.ts";
import { hasGoClient } from "../ecosystem/clients/clients.ts";
import { driveEtcd, driveQuorate } from "./driver.ts";

const usage =
  "usage: npm run go-driver -- [--seed N] [--seconds N] [--etcd | [--faults] [--release COMMIT_OR_CHECKOUT]]";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: String(Date.now() % 1e9) },
    seconds: { type: "string", default: "30" },
    faults: { type: "boolean", default: false },
    etcd: { type: "boolean", default: false },
    release: { type: "string" },
    help: { type: "boolean" },
  },
});
const { seed, seconds, faults, etcd, release, help } = values;
if (help || ![seed, seconds].every((text) => /^\d+$/.test(text)) || (etcd && (faults || release))) {
  console.error(usage);
  process.exit(help ? 0 : 2);
}
if (!hasGoClient()) {
  console.error("etcd's Go client is not installed: apt-get install golang-go golang-etcd-server-dev");
  process.exit(2);
}

console.log(`seed ${seed}, at least ${seconds} s`);
const options = { seed: Number(seed), durationMs: Number(seconds) * 1_000 };
const history = await (etcd
  ? driveEtcd(options)
  : driveQuorate(options, faults, release && checkoutOf(release)));
console.log(
  [...history.coverage]
    .sort()
    .map(([name, count]) => `${name}: ${count}`)
    .join(", "),
);
const violations = history.violations();
console.log(violations.join("\n") || "no violations");
process.exit(violations.length > 0 ? 1 : 0);
