import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import type { ConfigMap } from "kubernetes-models/v1/ConfigMap";
import type { Pod } from "kubernetes-models/v1/Pod";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { cli, installCommand } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { found, type KubernetesObject, validate } from "./kubernetes-objects.ts";
import { deployed } from "./program.ts";
import { renderFolder } from "./rendering.ts";

type Configured = ConfigMap & KubernetesObject;
type Nodes = StatefulSet & KubernetesObject;

const podOf = (objects: KubernetesObject[]) => found<Nodes>(objects, "StatefulSet").spec?.template.spec;

describe.each(["base", "overlays/tls", "overlays/five-nodes", "overlays/etcd", "overlays/zones-apart"])(
  "deploy/kubernetes/%s",
  (folder) => {
    it("the manifests are valid Kubernetes objects", ({ skip }) => {
      const objects = renderFolder(folder, skip);
      expect(objects.map(({ kind }) => kind)).toContain("StatefulSet");
      for (const object of objects) validate(object);
    });

    it("the initial cluster lists the DNS names of the StatefulSet's pods", ({ skip }) => {
      const objects = renderFolder(folder, skip);
      const { metadata, spec } = found<Nodes>(objects, "StatefulSet");
      const names = Array.from({ length: spec?.replicas ?? 0 }, (_, at) => `${metadata?.name}-${at}`);
      const { data } = found<Configured>(objects, "ConfigMap");
      const at = (port: number) => names.map((name) => `${name}.${spec?.serviceName}:${port}`);
      expect(data?.QUORATE_INITIAL_CLUSTER).toBe(
        at(7401)
          .map((address, i) => `${names[i]}=${address}`)
          .join(),
      );
      expect(data?.QUORATE_ENDPOINTS).toBe(at(7400).join());
    });

    it("a pod is not restarted because its peers fail, and stopping it does not remove its member", ({
      skip,
    }) => {
      const [container] = podOf(renderFolder(folder, skip))?.containers ?? [];
      expect(container?.livenessProbe?.httpGet?.path).toBe("/livez");
      expect(container?.startupProbe?.httpGet?.path).toBe("/livez");
      expect(container?.readinessProbe?.httpGet?.path).toBe("/readyz");
      expect(container?.lifecycle).toBeUndefined();
    });

    it("each pod is scheduled on a separate machine", ({ skip }) => {
      const apart = podOf(renderFolder(folder, skip))?.affinity?.podAntiAffinity;
      const labelSelector = { matchLabels: { "app.kubernetes.io/name": "quorate" } };
      expect(apart?.requiredDuringSchedulingIgnoredDuringExecution).toEqual([
        { topologyKey: "kubernetes.io/hostname", labelSelector },
      ]);
    });

    it("no selector is empty, which would match every pod", ({ skip }) => {
      const text = JSON.stringify(renderFolder(folder, skip));
      expect(text).toMatch(/"(?:podSelector|labelSelector|selector)":/);
      expect(text).not.toMatch(/"(?:podSelector|labelSelector|selector|matchLabels)":\{\}/);
    });
  },
);

it("only the etcd overlay exposes the etcd port", ({ skip }) => {
  const objects = renderFolder("overlays/etcd", skip);
  const [container] = podOf(objects)?.containers ?? [];
  expect(container?.ports).toContainEqual({ name: "etcd", containerPort: 7403 });
  expect(container?.env?.slice(-2)).toEqual([
    { name: "QUORATE_ETCD_LISTEN", value: "0.0.0.0:7403" },
    { name: "QUORATE_ETCD_ADVERTISE", value: "$(QUORATE_NAME).quorate-peers.$(NAMESPACE).svc:7403" },
  ]);
  const routing = objects.filter((object) => /"(?:targetPort|port)":"etcd"/.test(JSON.stringify(object)));
  expect(routing.map(({ kind }) => kind).sort()).toEqual(["NetworkPolicy", "Service", "Service"]);
  expect(JSON.stringify(renderFolder("base", skip))).not.toMatch(/etcd/i);
});

it("the monitor is valid for the Prometheus operator", () => {
  validate(parse(readFileSync(deployed("kubernetes/components/pod-monitor/pod-monitor.yaml"), "utf8")));
});

it("recovery creates a one-node cluster from a volume, and keeps the original data", async () => {
  const pod = parse(readFileSync(deployed("kubernetes/recover.yaml"), "utf8")) as Pod & KubernetesObject;
  validate(pod);
  const [{ args = [], env: [member] = [] } = {}] = pod.spec?.containers ?? [];
  await using cluster = await LocalCluster.start();
  await using client = await cluster.connect({ session: false });
  await client.put("/kept", "value");
  await cluster.shutDown(0);
  const { dataDir } = cluster.node(0);
  mkdirSync(join(dataDir, "lost+found"));
  installCommand(cluster.dir);
  // The image sets the temporary directory, since the container's root is read-only.
  const [, temporary = "/missing"] =
    /\bTMPDIR=(\S+)/.exec(readFileSync(deployed("../Dockerfile"), "utf8")) ?? [];
  const expanded = args.map((arg) =>
    arg.replace("/data", dataDir).replace(`$(${member?.name})`, member?.value ?? ""),
  );
  const { status, stderr } = spawnSync(join(cluster.dir, "quorate"), expanded, {
    env: {
      ...process.env,
      TMPDIR: temporary.replace("/data", dataDir),
    },
    encoding: "utf8",
  });
  expect([status, stderr]).toEqual([0, expect.any(String)]);
  expect(readdirSync(dataDir)).toEqual(
    expect.arrayContaining(["identity.json", "log", "lost+found", expect.stringMatching(/^old-/)]),
  );
  const { code, stdout } = await cli(["inspect", dataDir]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("quorate-0")]);
});

it("the pod for a restore is valid", () => {
  validate(parse(readFileSync(deployed("kubernetes/restore.yaml"), "utf8")));
});

it("the manifest validator rejects invalid and unknown fields", () => {
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "a" } };
  const port = { port: 1 };
  expect(() => validate({ ...service, spec: { ports: [port] } } as KubernetesObject)).not.toThrow();
  expect(() => validate({ ...service, spec: { ports: [{ port: "1" }] } } as KubernetesObject)).toThrow(
    /integer/,
  );
  expect(() => validate({ ...service, spec: { ports: [{ ...port, prt: 1 }] } } as KubernetesObject)).toThrow(
    /no such field: \/spec\/ports\/0\/prt/,
  );
});
