import { expect, it } from "vitest";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

const lane = "/m/orders/messages/ready-9";
const nameOf = (token: number): string => `${lane}/${String(token).padStart(16, "0")}`;

it("reports QUEUE when a message disappears before it is processed successfully", () => {
  const run = new HandMadeRun();
  const [done, lost] = ["a", "b"].map((text) => nameOf(run.put(lane, text, { sequential: true })));
  run.client({ kind: "messageWorkedOn", text: "a" });
  run.delete(done ?? "");
  expect(violationOf(() => run.delete(lost ?? ""))).toBe("QUEUE");
});

it("reports QUEUE when a redelivery is marked as a first delivery", () => {
  const run = new HandMadeRun();
  run.client({ kind: "messageDelivered", text: "a", delivery: 2, token: 8 });
  run.client({ kind: "messageDelivered", text: "a", delivery: 1, token: 5 });
  const third = { kind: "messageDelivered", text: "a", delivery: 1, token: 9 } as const;
  expect(violationOf(() => run.client(third))).toBe("QUEUE");
});

it("reports QUEUE when a message is never delivered", () => {
  const run = new HandMadeRun();
  run.put(lane, "a", { sequential: true });
  run.client({ kind: "messageDelivered", text: "b", delivery: 1, token: 5 });
  const { observer, nodes, trueMs } = run;
  const end = (ms: number) => () =>
    observer.finish({ healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + ms });
  expect(violationOf(end(7_500))).toBeUndefined();
  expect(violationOf(end(7_501))).toBe("QUEUE");
});

it("reports QUEUE for a message that was never sent, and for a completed message that stays in or returns to the queue", () => {
  const run = new HandMadeRun();
  const sent = nameOf(run.put(lane, "a", { sequential: true }));
  run.client({ kind: "messageSent", text: "a" });
  run.client({ kind: "messageWorkedOn", text: "a" });
  run.delete(sent);
  run.client({ kind: "messageDone", text: "a" });
  expect(violationOf(() => run.put(lane, "a", { sequential: true }))).toBe("QUEUE");

  const other = new HandMadeRun();
  other.put(lane, "b", { sequential: true });
  expect(violationOf(() => other.client({ kind: "messageDone", text: "b" }))).toBe("QUEUE");
  expect(violationOf(() => new HandMadeRun().client({ kind: "messageSent", text: "c" }))).toBe("QUEUE");
});
