import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "vitest";
import { parseAllDocuments } from "yaml";
import type { KubernetesObject } from "./kubernetes-objects.ts";
import { deployed, hasKubectl, KUBECTL_MINOR_MIN, outputOf } from "./program.ts";

/** Cached output by folder, since rendering is slow. */
const kustomized = new Map<string, string | undefined>();

/**
 * Renders the objects that `kubectl apply` would send for a folder in `deploy/kubernetes`. Skips the test if
 * no suitable kubectl is installed.
 */
export function renderFolder(folder: string, skip: TestContext["skip"]): KubernetesObject[] {
  if (!kustomized.has(folder)) {
    const command = ["kustomize", deployed(`kubernetes/${folder}`)];
    kustomized.set(folder, hasKubectl() ? outputOf("kubectl", command) : undefined);
  }
  return (
    objectsOf(kustomized.get(folder)) ?? skip(`kubectl 1.${KUBECTL_MINOR_MIN} or newer is not installed`)
  );
}

/**
 * Renders the objects that `helm install quorate` would send, with the given value overrides. Without a
 * cluster the chart generates no secrets, so values without TLS get `insecure`. Skips the test if helm is not
 * installed.
 */
export function renderChart(
  values: object,
  skip: TestContext["skip"],
  flags: readonly string[] = [],
): KubernetesObject[] {
  const folder = mkdtempSync(join(tmpdir(), "quorate-helm-"));
  try {
    const file = join(folder, "values.yaml");
    writeFileSync(file, JSON.stringify({ insecure: !("tls" in values || "tlsSecret" in values), ...values }));
    const text = outputOf("helm", [
      "template",
      "quorate",
      deployed("helm/quorate"),
      "--values",
      file,
      ...flags,
    ]);
    return objectsOf(text) ?? skip("helm is not installed");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function objectsOf(text: string | undefined): KubernetesObject[] | undefined {
  // Parse the YAML the way Kubernetes does, so that 0440 is octal.
  return text === undefined
    ? undefined
    : parseAllDocuments(text, { version: "1.1" }).map((document) => document.toJS());
}
