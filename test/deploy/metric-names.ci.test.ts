import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { type MetricDefinition, metricDefinitions } from "../../server/src/observability/metrics.ts";
import { deployed } from "./program.ts";

const definitions: readonly (readonly [string, MetricDefinition])[] = Object.entries(metricDefinitions);

/** All Prometheus series names that the server's metrics produce. */
const names = new Set(
  definitions.flatMap(([name, { type }]) =>
    (type === "histogram" ? ["_bucket", "_sum", "_count"] : [""]).map((part) => `quorate_${name}${part}`),
  ),
);

describe.each(["prometheus/alerts.yml", "prometheus/alerts.test.yml", "grafana/quorate.json"])(
  "deploy/%s",
  (file) => {
    it("the monitoring file refers only to metrics that the server exports", () => {
      const spoken = readFileSync(deployed(file), "utf8").match(/\bquorate_\w+/g) ?? [];
      expect(spoken.length).toBeGreaterThan(0);
      expect(spoken.filter((name) => !names.has(name))).toEqual([]);
    });
  },
);
