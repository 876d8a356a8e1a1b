import { expect, it } from "vitest";
import { serviceConfigFor } from "./grpc-balancing.ts";

const text = JSON.stringify;

it("keeps a channel's method config and adds the load balancing config", () => {
  const name = [{ service: "orders.Orders" }];
  const retryThrottling = { maxTokens: 10, tokenRatio: 0.1 };
  const methodConfig = [{ name, timeout: "1.5s" }, { name: [], timeout: { seconds: 2, nanos: 0 } }, { name }];
  const config = serviceConfigFor(text({ methodConfig, retryThrottling }));
  expect(config?.methodConfig).toEqual([
    { name, timeout: { seconds: 1, nanos: 500_000_000 } },
    { name: [], timeout: { seconds: 2, nanos: 0 } },
    { name },
  ]);
  expect(config).toMatchObject({
    retryThrottling,
    loadBalancingConfig: [{ round_robin: {} }],
  });
  expect(serviceConfigFor(text({ loadBalancingConfig: [] }))).toEqual(serviceConfigFor(undefined));
});

it("does not override a channel's own load balancing config", () => {
  expect(serviceConfigFor(text({ loadBalancingConfig: [{ pick_first: {} }] }))).toBeUndefined();
});
