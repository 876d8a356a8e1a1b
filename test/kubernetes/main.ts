import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import yargs from "yargs";
import { Certificates } from "./certificates.ts";
import { modes, runScenario } from "./scenario.ts";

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
    mode: { choices: modes, describe: "Run only with the chart's own secrets, with given ones, or open" },
  })
  // kubectl and helm treat an empty path as a request for the default cluster.
  .check(({ kubeconfig }) => kubeconfig !== "" || "--kubeconfig must name a file")
  .version(false)
  .strict()
  .parseSync();

const dir = mkdtempSync(join(tmpdir(), "quorate-kubernetes-"));
try {
  for (const mode of options.mode === undefined ? modes : [options.mode]) {
    console.log(`Mode: ${mode}`);
    const certificates = mode === "own-secrets" ? new Certificates(dir) : undefined;
    await runScenario({ ...options, mode, certificates });
  }
} finally {
  rmSync(dir, { recursive: true });
}
