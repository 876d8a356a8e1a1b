import { expect, it } from "vitest";
import { DialTargets } from "./dial-targets.ts";

it("reports why a dial failed, although DNS has replaced its address meanwhile", async () => {
  const lookup = async () => ["192.0.2.2"];
  const targets = new DialTargets("n2:7401", lookup, () => undefined);
  await targets.refresh();
  targets.failed("192.0.2.1:7401", "no route to that host");
  expect(targets.problem).toBe("no route to that host (formerly at 192.0.2.1)");
  expect(targets.next).toBe("192.0.2.2:7401");
  targets.succeeded();
  expect(targets.problem).toBe("");
});
