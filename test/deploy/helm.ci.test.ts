import { readFileSync } from "node:fs";
import { Ajv } from "ajv";
import type { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import type { Job } from "kubernetes-models/batch/v1/Job";
import type { ConfigMap } from "kubernetes-models/v1/ConfigMap";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { found, type KubernetesObject, validate } from "./kubernetes-objects.ts";
import { deployed } from "./program.ts";
import { renderChart, renderFolder } from "./rendering.ts";

type Configured = ConfigMap & KubernetesObject;

const fileOf = (name: string): string => readFileSync(deployed(`helm/quorate/${name}`), "utf8");

/** Makes `helm template` render the hooks, as Helm does when it is connected to a cluster. */
const connected = ["--api-versions", "apps/v1/StatefulSet"];

/**
 * The objects by kind and name, without the chart's additions: release labels, image pull policy, and the
 * job that reconciles the members.
 */
function essence(objects: readonly KubernetesObject[]): Record<string, unknown> {
  const common = objects.filter(({ metadata }) => !/-reconcile|-state/.test(metadata.name));
  const plain = JSON.stringify(common, (key, value) => {
    if (key === "env") return value.filter(({ name }: { name: string }) => !name.endsWith("CLUSTER_STATE"));
    const ofCharts = ["imagePullPolicy", "labels", "app.kubernetes.io/instance", "checksum/configuration"];
    if (value?.["quorate/members"] !== undefined) return undefined;
    // The base leaves the choice between TLS and these to its overlay.
    const ofOpenClusters = ["QUORATE_INSECURE", "QUORATE_TLS"];
    return [...ofCharts, ...ofOpenClusters].includes(key) ? undefined : value;
  });
  const named = (JSON.parse(plain) as KubernetesObject[]).map((object) => [
    `${object.kind} ${object.metadata.name}`,
    object,
  ]);
  return Object.fromEntries(named);
}

describe("the chart", () => {
  it("the chart's defaults render the same objects as deploy/kubernetes", ({ skip }) => {
    expect(essence(renderChart({}, skip, ["--no-hooks"]))).toEqual(essence(renderFolder("base", skip)));
  });

  it("renders an open cluster only on request, and no secrets that the next rendering would replace", ({
    skip,
  }) => {
    const { data } = found<Configured>(renderChart({ insecure: true }, skip), "ConfigMap");
    expect(data).toMatchObject({ QUORATE_INSECURE: "true", QUORATE_TLS: "off" });
    for (const flags of [[], connected, ["--is-upgrade"]]) {
      expect(() => renderChart({ insecure: false }, skip, flags)).toThrow("set insecure=true");
    }
    for (const tls of [{ clientSecret: "c" }, { peerSecret: "p" }]) {
      expect(() => renderChart({ tls }, skip)).toThrow("set insecure=true");
    }
    const secured = renderChart({ tls: { clientSecret: "c", peerSecret: "p" } }, skip, connected);
    expect(JSON.stringify(secured)).not.toMatch(/QUORATE_INSECURE|"kind":"Secret"/);
  });

  it("the chart exposes the etcd port as the kustomize overlay does", ({ skip }) => {
    expect(essence(renderChart({ etcd: true }, skip, ["--no-hooks"]))).toEqual(
      essence(renderFolder("overlays/etcd", skip)),
    );
  });

  it("the chart renders five nodes with TLS", ({ skip }) => {
    const five = found<Configured>(renderFolder("overlays/five-nodes", skip), "ConfigMap");
    const secured = found(renderFolder("overlays/tls", skip), "StatefulSet");
    const chart = renderChart({ founders: 5, replicas: 3, tlsSecret: "quorate-tls" }, skip, ["--is-upgrade"]);
    expect(found<Configured>(chart, "ConfigMap").data).toMatchObject(five.data ?? {});
    expect(essence([found(chart, "StatefulSet")])).toEqual(essence([secured]));
  });

  it("the chart renders valid Kubernetes objects for every option", ({ skip }) => {
    const storage = { className: "fast", size: "20Gi" };
    const chosen = {
      replicas: 4,
      podMonitor: true,
      backup: { existingSecret: "bucket", schedule: "@daily", image: "mirror/rclone:1" },
      storage,
      machinesApart: false,
      tlsSecret: "quorate-tls",
      options: { QUORATE_HISTORY_KEPT_MS: "3600000", QUORATE_PEER_TLS_CRL: "/lists/peers.pem" },
      mounts: [
        {
          volume: { name: "lists", secret: { secretName: "lists" } },
          mount: { name: "lists", mountPath: "/lists" },
        },
      ],
      pod: { tolerations: [{ operator: "Exists" }], imagePullSecrets: [{ name: "registry" }] },
    };
    const objects = renderChart(chosen, skip, connected);
    expect(objects.map(({ kind }) => kind)).toContain("PodMonitor");
    for (const object of objects) validate(object);
    expect(JSON.stringify(objects)).toContain('"QUORATE_HISTORY_KEPT_MS":"3600000"');
    const { spec } = found<StatefulSet & KubernetesObject>(objects, "StatefulSet");
    expect(spec?.template.spec).toMatchObject({
      volumes: [{ name: "tls" }, { name: "lists" }],
      tolerations: [{ operator: "Exists" }],
    });
    expect(spec?.template.spec?.affinity).toBeUndefined();
  });

  it("mounts cert-manager's secrets and the administrator's token, also in its jobs", ({ skip }) => {
    const objects = renderChart(
      { tls: { clientSecret: "c", peerSecret: "p" }, auth: { existingSecret: "root" } },
      skip,
    );
    for (const object of objects) validate(object);
    const { data } = found<Configured>(objects, "ConfigMap");
    expect(data).toMatchObject({
      QUORATE_PEER_TLS_CA: "/peer-tls/ca.crt",
      QUORATE_ROOT_TOKEN_FILE: "/auth/token",
    });
    expect(data).not.toHaveProperty("QUORATE_CLIENT_TLS_CA");
    const job = JSON.stringify(found(objects, "Job"));
    expect(job).toMatch(/QUORATE_TOKEN.*"secretName":"c"/);
    expect(job).not.toContain('"secretName":"p"');
  });

  it("follows Helm's conventions, and sizes the heap by the memory limit", ({ skip }) => {
    const values = {
      fullnameOverride: "locks",
      enabled: true,
      cpu: 2,
      image: { tag: 20260101 },
      podAnnotations: { a: "b" },
    };
    const objects = renderChart({ ...values, resources: { limits: { memory: "1.5Gi" } } }, skip);
    for (const { metadata } of objects) expect(metadata.name).toMatch(/^locks/);
    expect(found<Configured>(objects, "ConfigMap").data?.NODE_OPTIONS).toBe("--max-old-space-size=1152");
    expect(found<StatefulSet & KubernetesObject>(objects, "StatefulSet").spec?.template).toMatchObject({
      metadata: { annotations: { a: "b" } },
      spec: {
        containers: [{ image: "quorate:20260101", resources: { requests: { cpu: "2", memory: "1536Mi" } } }],
      },
    });
  });

  it("scaling the chart leaves the pod template unchanged, and a replica count below the quorum is rejected", ({
    skip,
  }) => {
    const templateOf = (values: object) =>
      found<StatefulSet & KubernetesObject>(renderChart(values, skip), "StatefulSet").spec?.template;
    expect(templateOf({ replicas: 5 })).toEqual(templateOf({}));
    expect(() => templateOf({ replicas: 1 })).toThrow("not a quorum");
    expect(() => templateOf({ founders: 5, replicas: 3 })).toThrow("needs all its founders");
  });

  it("renders no hooks for `kubectl apply`, and a job that runs again for each size", ({ skip }) => {
    const [three = [], five = []] = [3, 5].map((replicas) => renderChart({ replicas }, skip));
    expect(JSON.stringify(three)).not.toContain("helm.sh/hook");
    expect(found(three, "Job")).toMatchObject({ spec: { ttlSecondsAfterFinished: 0 } });
    expect(found(three, "Job").metadata.name).not.toBe(found(five, "Job").metadata.name);
  });

  it("gives Argo CD a job that runs with every sync, and cannot block the next one", ({ skip }) => {
    const job = found<Job & KubernetesObject>(renderChart({}, skip, [...connected, "--no-hooks"]), "Job");
    const annotations = { "argocd.argoproj.io/sync-options": "Force=true,Replace=true" };
    expect(job.metadata.annotations).toEqual(annotations);
    // Argo CD would report a job that has deleted itself as missing.
    expect(job.spec).not.toHaveProperty("ttlSecondsAfterFinished");
    // Argo CD runs Helm's hooks of installations and upgrades as its own, and waits for them.
    const hooks = renderChart({}, skip, connected).map(
      ({ metadata }) => metadata.annotations?.["helm.sh/hook"],
    );
    expect(hooks.join()).not.toMatch(/install|upgrade/);
  });

  it("gives the pods of jobs and tests the nodes' settings, which `jobs` overrides", ({ skip }) => {
    const values = {
      resources: { limits: { cpu: 0.2, memory: "4Gi", "ephemeral-storage": "1Gi" } },
      podLabels: { team: "a", "app.kubernetes.io/name": "quorate" },
      podAnnotations: { owner: "b", sidecar: "on" },
      jobs: { podAnnotations: { sidecar: "off" }, resources: { requests: { memory: "200Mi" } } },
    };
    const objects = renderChart(values, skip, connected);
    const pods = objects.flatMap((object): unknown => {
      if (object.kind === "Job") return found<Job & KubernetesObject>([object], "Job").spec?.template;
      return object.kind === "Pod" ? object : [];
    });
    const resources = {
      requests: { cpu: "10m", memory: "200Mi" },
      limits: { cpu: "200m", memory: "256Mi", "ephemeral-storage": "1Gi" },
    };
    const metadata = {
      labels: { team: "a", "app.kubernetes.io/name": "quorate-job" },
      annotations: { owner: "b", sidecar: "off" },
    };
    expect(pods).toMatchObject(Array(5).fill({ metadata, spec: { containers: [{ resources }] } }));
    expect(found<StatefulSet & KubernetesObject>(objects, "StatefulSet").spec?.template).toMatchObject({
      metadata: { annotations: values.podAnnotations },
      spec: { containers: [{ resources: values.resources }] },
    });
  });

  it("gives jobs a sidecar only if `jobs` requests it, and keeps the nodes' opt-outs", ({ skip }) => {
    const metadataOf = (values: object, kind: "Job" | "StatefulSet" = "Job") =>
      found<(Job | StatefulSet) & KubernetesObject>(renderChart(values, skip), kind).spec?.template.metadata;
    const podLabels = {
      "sidecar.istio.io/inject": "true",
      "istio.io/rev": "stable",
      "kuma.io/sidecar-injection": "enabled",
    };
    const podAnnotations = {
      "sidecar.istio.io/inject": "true",
      "linkerd.io/inject": "enabled",
      "dapr.io/enabled": "true",
      "sidecar.opentelemetry.io/inject": "true",
      "vault.hashicorp.com/agent-inject": "true",
      "consul.hashicorp.com/connect-inject": "true",
    };
    const on = { podLabels, podAnnotations };
    const requested = { labels: podLabels, annotations: podAnnotations };
    expect(metadataOf(on)).toEqual({ labels: {}, annotations: {} });
    expect(metadataOf(on, "StatefulSet")).toMatchObject(requested);
    expect(metadataOf({ ...on, jobs: on })).toEqual(requested);
    const labels = { "sidecar.istio.io/inject": "false" };
    const annotations = { "linkerd.io/inject": "disabled", "sidecar.istio.io/inject": "Off" };
    expect(metadataOf({ podLabels: labels, podAnnotations: annotations })).toEqual({ labels, annotations });
  });

  it("gives a node's pod the token as a variable, and as a file that replaces it", ({ skip }) => {
    const objects = renderChart({ auth: { existingSecret: "root" } }, skip);
    const pod = found<StatefulSet & KubernetesObject>(objects, "StatefulSet").spec?.template.spec;
    const valueFrom = { secretKeyRef: { name: "root", key: "token" } };
    expect(pod?.containers[0]?.env?.filter(({ name }) => name.startsWith("QUORATE_TOKEN"))).toEqual([
      { name: "QUORATE_TOKEN", valueFrom },
      { name: "QUORATE_TOKEN_FILE_REPLACES", valueFrom },
      { name: "QUORATE_TOKEN_FILE", value: "/auth/token" },
    ]);
  });

  it("needs no access to the Kubernetes API without foundOnce", ({ skip }) => {
    const access = /"Role"|"automountServiceAccountToken":true|INITIAL_CLUSTER_STATE/;
    expect(JSON.stringify(renderChart({}, skip, connected))).toMatch(access);
    expect(JSON.stringify(renderChart({ foundOnce: false }, skip, connected))).not.toMatch(access);
  });

  it("the chart's probes use HTTPS when the HTTP port has TLS", ({ skip }) => {
    const probesOf = (options: object): unknown[] => {
      const { spec } = found<StatefulSet & KubernetesObject>(renderChart({ options }, skip), "StatefulSet");
      const [node] = spec?.template.spec?.containers ?? [];
      return [node?.startupProbe, node?.livenessProbe, node?.readinessProbe].map(
        (probe) => probe?.httpGet?.scheme,
      );
    };
    expect(probesOf({ QUORATE_HTTP_TLS_CERT: "/tls/quorate.crt" })).toEqual(["HTTPS", "HTTPS", "HTTPS"]);
    expect(probesOf({})).toEqual([undefined, undefined, undefined]);
  });

  it("the chart's PodMonitor uses TLS when the HTTP port does, or asks for what it lacks", ({ skip }) => {
    const endpointOf = (options, podMonitorTls = {}) => {
      const values = { podMonitor: true, podMonitorTls, tlsSecret: "quorate-tls", options };
      const monitor = found(renderChart(values, skip), "PodMonitor");
      validate(monitor);
      return monitor.spec.podMetricsEndpoints[0];
    };
    expect(endpointOf({})).toEqual({ port: "http", interval: "15s" });
    const shared = { QUORATE_HTTP_TLS_CERT: "/tls/quorate.crt" };
    const ca = { secret: { name: "quorate-tls", key: "ca.crt" } };
    expect(endpointOf(shared)).toMatchObject({
      scheme: "https",
      tlsConfig: { ca, serverName: "quorate-0.quorate-peers" },
    });

    const foreign = { QUORATE_HTTP_TLS_CERT: "/web/tls.crt" };
    expect(() => endpointOf(foreign)).toThrow("set podMonitorTls.ca");
    const own = { ca: { configMap: { name: "web", key: "ca.crt" } }, serverName: "quorate.example" };
    expect(endpointOf(foreign, own).tlsConfig).toEqual(own);

    const mutual = { ...shared, QUORATE_HTTP_TLS_CA: "/tls/ca.crt" };
    expect(() => endpointOf(mutual)).toThrow("set podMonitorTls.cert");
    const client = {
      cert: { secret: { name: "prometheus", key: "tls.crt" } },
      keySecret: { name: "prometheus", key: "tls.key" },
    };
    expect(endpointOf(mutual, client).tlsConfig).toMatchObject({ ca, ...client });
  });

  it("the chart's schema accepts the default values, and rejects invalid ones", () => {
    const takes = new Ajv().compile(JSON.parse(fileOf("values.schema.json")));
    const values = parse(fileOf("values.yaml"));
    expect(takes(values), JSON.stringify(takes.errors)).toBe(true);
    expect(takes({ ...values, options: { QUORATE_LOG_LEVEL: "warn" } })).toBe(true);
    const mistakes = [
      { founders: 4 },
      { replica: 5 },
      { leaderZone: "east,west" },
      { affinity: { nodeAfinity: {} } },
      { topologySpreadConstraints: [{ maxSkew: 1 }] },
      { options: { QUORATE_INITIAL_CLUSTER: "a=b:1" } },
      { options: { QUORATE_PEER_TLS_CERT: "/tls/other.crt" } },
      { pod: { hostNetwork: true } },
      { options: { QUORATE_HISTORY_KEPT_MS: 3_600_000 } },
    ];
    for (const mistake of mistakes) expect(takes({ ...values, ...mistake })).toBe(false);
  });
});
