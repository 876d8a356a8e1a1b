import type { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import type { ConfigMap } from "kubernetes-models/v1/ConfigMap";
import { expect, it, type TestContext } from "vitest";
import { readOptions } from "../../server/src/options/read-options.ts";
import { found, type KubernetesObject, validate } from "./kubernetes-objects.ts";
import { renderChart, renderFolder } from "./rendering.ts";

const ZONE = "topology.kubernetes.io/zone";
const labelSelector = {
  matchLabels: { "app.kubernetes.io/name": "quorate", "app.kubernetes.io/instance": "quorate" },
};

function templateOf(objects: KubernetesObject[]) {
  const nodes = found<StatefulSet & KubernetesObject>(objects, "StatefulSet");
  validate(nodes);
  return nodes.spec?.template;
}

const podWith = (values: object, skip: TestContext["skip"]) => templateOf(renderChart(values, skip))?.spec;

/** The options of a pod that has the given zone label, or none. */
function optionsOfPod(objects: KubernetesObject[], zone = "") {
  const { data } = found<ConfigMap & KubernetesObject>(objects, "ConfigMap");
  const fromLabel = (templateOf(objects)?.spec?.containers[0]?.env ?? [])
    .filter(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath === `metadata.labels['${ZONE}']`)
    .map(({ name }) => [name, zone]);
  return readOptions(["--name", "quorate-0"], { ...data, ...Object.fromEntries(fromLabel) });
}

it("zonesApart and the kustomize overlay require three zones", ({ skip }) => {
  const required = { topologyKey: ZONE, maxSkew: 1, minDomains: 3, whenUnsatisfiable: "DoNotSchedule" };
  expect(podWith({ zonesApart: true }, skip)?.topologySpreadConstraints).toEqual([
    { ...required, labelSelector },
  ]);
  expect(templateOf(renderFolder("overlays/zones-apart", skip))?.spec?.topologySpreadConstraints).toEqual([
    { ...required, labelSelector: { matchLabels: { "app.kubernetes.io/name": "quorate" } } },
  ]);
});

it("a spread constraint is added to the chart's own, or replaces it if it is for zones", ({ skip }) => {
  const racks = { topologyKey: "rack", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" };
  expect(podWith({ topologySpreadConstraints: [racks] }, skip)?.topologySpreadConstraints).toEqual([
    { topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector },
    { ...racks, labelSelector },
  ]);
  const topologySpreadConstraints = [
    { ...racks, topologyKey: ZONE, labelSelector: { matchLabels: { a: "b" } } },
  ];
  expect(podWith({ topologySpreadConstraints }, skip)?.topologySpreadConstraints).toEqual(
    topologySpreadConstraints,
  );
  expect(() => podWith({ topologySpreadConstraints, zonesApart: true }, skip)).toThrow("remove one of them");
});

it("an affinity keeps the nodes on different machines, unless machinesApart is off", ({ skip }) => {
  const matchExpressions = [{ key: ZONE, operator: "In", values: ["a", "b", "c"] }];
  const avoided = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "batch" } } };
  const affinity = {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    },
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [avoided] },
  };
  expect(podWith({ affinity }, skip)?.affinity).toEqual({
    ...affinity,
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ ...avoided, labelSelector }, avoided],
    },
  });
  expect(podWith({ affinity, machinesApart: false }, skip)?.affinity).toEqual(affinity);
});

it("a node takes its zone from its pod's label, and is preferred in leaderZone", async ({ skip }) => {
  const objects = renderChart({ leaderZone: "east" }, skip);
  expect(await optionsOfPod(objects, "east")).toMatchObject({ zone: "east", leaderPriority: 100 });
  expect(await optionsOfPod(objects, "west")).toMatchObject({ zone: "west", leaderPriority: 50 });
  expect(await optionsOfPod(objects)).toMatchObject({ zone: "", leaderPriority: 50 });
  // A new leader zone must restart the pods.
  expect(templateOf(objects)).not.toEqual(templateOf(renderChart({ leaderZone: "west" }, skip)));
  const options = { QUORATE_LEADER_PRIORITY: "70" };
  expect(() => renderChart({ leaderZone: "east", options }, skip)).toThrow("would have no effect");
});

it("a zone in `options` takes precedence over the pod's label", async ({ skip }) => {
  const objects = renderChart({ options: { QUORATE_ZONE: "rack-1" } }, skip);
  expect(await optionsOfPod(objects, "east")).toMatchObject({ zone: "rack-1" });
});

it("the values for zones may be absent, as after `helm upgrade --reuse-values` from version 0.2", ({
  skip,
}) => {
  const absent = { zonesApart: null, leaderZone: null, affinity: null, topologySpreadConstraints: null };
  expect(templateOf(renderChart(absent, skip))).toEqual(templateOf(renderChart({}, skip)));
});
