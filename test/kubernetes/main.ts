import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import yargs from "yargs";
import { Certificates } from "./certificates.js";
import { runScenario } from "./scenario.js";

const required = (describe: string) => ({ type: "string", demandOption: true, describe }) as const;
const options = yargs(process.argv.slice(2))
  .scriptName("npm run test:kubernetes --")
  .usage(
    "$0 OPTIONS\n\nTests the Helm chart on a disposable cluster, in new namespaces. Needs helm and kubectl.",
  )
  .options({
    kubeconfig: required("The cluster to use. KUBECONFIG and ~/.kube/config are never used"),
    image: required("NAME:TAG of this checkout's image, which the cluster must have"),
    "previous-image": required("NAME:TAG of the image of the release to upgrade from"),
    "previous-chart": required("The chart directory of that release"),
    mode: { choices: ["plain", "secure"], describe: "Run only without, or only with TLS and authentication" },
  })
  // kubectl and helm treat an empty path as a request for the default cluster.
  .check(({ kubeconfig }) => kubeconfig !== "" || "--kubeconfig must name a file")
  .version(false)
  .strict()
  .parseSync();

const dir = mkdtempSync(join(tmpdir(), "quorate-kubernetes-"));
try {
  for (const mode of options.mode === undefined ? ["plain", "secure"] : [options.mode]) {
    console.log(`${mode === "secure" ? "With" : "Without"} TLS and authentication`);
    await runScenario({ ...options, certificates: mode === "secure" ? new Certificates(dir) : undefined });
  }
} finally {
  rmSync(dir, { recursive: true });
}
