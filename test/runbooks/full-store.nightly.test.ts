import { it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const KIB = 1024;

it("a full store: puts are refused until keys are deleted", async () => {
  await using machines = await Machines.start({ "space-bytes-max": String(1024 * KIB) });
  const fill = `head --bytes ${400 * KIB} /dev/zero | quorate put`;
  await machines.type("admin", `${fill} /logs/1 - && ${fill} /logs/2 -`);
  const page = new Page("full-store");
  await machines.expectSymptoms(page, `${fill} /app/new -`);
  await machines.follow(page, "Check");
  await machines.type("admin", `(${fill} /app/new - 2>&1 || true) | grep 'the store is full: it uses'`);
  await machines.expectStop(page, "Fix", { "quorate export": "false" });
  await machines.follow(page, "Fix");
  await machines.type("admin", "test $(cat logs-*.jsonl | wc --lines) = 2");
  await machines.type("admin", "! quorate ls /logs");
  await machines.type("admin", `${fill} /app/new -`);
  await machines.expectHealthy();
});
