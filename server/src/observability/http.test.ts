import { createServer } from "node:http";
import { expect, it, vi } from "vitest";
import { createHttpServer, type HttpSecurity } from "./http.ts";

it("checks for silent connections at least as often as they time out", () => {
  const security = { createServer: vi.fn<HttpSecurity["createServer"]>(createServer), trusts: () => true };
  const server = createHttpServer(
    { readiness: () => ({ ready: true, reason: "" }), metrics: async () => "" },
    security,
  );
  const options = security.createServer.mock.calls[0]?.[0];
  expect(options?.connectionsCheckingInterval).toBeLessThanOrEqual(server.headersTimeout);
});
