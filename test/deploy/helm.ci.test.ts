import { readFileSync } from "node:fs";
import { Ajv } from "ajv";
import type { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import type { ConfigMap } from "kubernetes-models/v1/ConfigMap";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { found, type KubernetesObject, validate } from "./kubernetes-objects.js";
import { deployed } from "./program.js";
import { renderChart, renderFolder } from "./rendering.js";

type Configured = ConfigMap & KubernetesObject;

const fileOf = (name: string): string => readFileSync(deployed(`helm/quorate/${name}`), "utf8");

/**
 * The objects by kind and name, without what a chart has to add: labels of its release, and when an image is
 * pulled.
 */
function essence(objects: readonly KubernetesObject[]): Record<string, unknown> {
  const plain = JSON.stringify(objects, (key, value) => {
    const ofCharts = ["imagePullPolicy", "labels", "app.kubernetes.io/instance", "checksum/configuration"];
    return ofCharts.includes(key) ? undefined : value;
  });
  const named = (JSON.parse(plain) as KubernetesObject[]).map((object) => [
    `${object.kind} ${object.metadata.name}`,
    object,
  ]);
  return Object.fromEntries(named);
}

describe("the chart", () => {
  it("makes what deploy/kubernetes does, as it comes", ({ skip }) => {
    expect(essence(renderChart({}, skip))).toEqual(essence(renderFolder("base", skip)));
  });

  it("exposes the etcd port as the overlay does", ({ skip }) => {
    expect(essence(renderChart({ etcd: true }, skip))).toEqual(essence(renderFolder("overlays/etcd", skip)));
  });

  it("makes five nodes with TLS as well", ({ skip }) => {
    const five = found<Configured>(renderFolder("overlays/five-nodes", skip), "ConfigMap");
    const secured = found(renderFolder("overlays/tls", skip), "StatefulSet");
    const chart = renderChart({ founders: 5, replicas: 3, tlsSecret: "quorate-tls" }, skip);
    expect(found<Configured>(chart, "ConfigMap").data).toMatchObject(five.data ?? {});
    expect(essence([found(chart, "StatefulSet")])).toEqual(essence([secured]));
  });

  it("makes what Kubernetes takes, whatever is chosen", ({ skip }) => {
    const storage = { className: "fast", size: "20Gi" };
    const chosen = {
      replicas: 4,
      podMonitor: true,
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
    const objects = renderChart(chosen, skip);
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

  it("asks nodes for their health by HTTPS when their HTTP port speaks that", ({ skip }) => {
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

  it("has a schema that takes its own values, and refuses mistakes", () => {
    const takes = new Ajv().compile(JSON.parse(fileOf("values.schema.json")));
    const values = parse(fileOf("values.yaml"));
    expect(takes(values), JSON.stringify(takes.errors)).toBe(true);
    expect(takes({ ...values, options: { QUORATE_LOG_LEVEL: "warn" } })).toBe(true);
    const mistakes = [
      { founders: 4 },
      { replica: 5 },
      { options: { QUORATE_INITIAL_CLUSTER: "a=b:1" } },
      { options: { QUORATE_PEER_TLS_CERT: "/tls/other.crt" } },
      { pod: { hostNetwork: true } },
      { options: { QUORATE_HISTORY_KEPT_MS: 3_600_000 } },
    ];
    for (const mistake of mistakes) expect(takes({ ...values, ...mistake })).toBe(false);
  });
});
