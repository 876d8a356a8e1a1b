import { expect, it } from "vitest";
import { recordOfTexts } from "./run-record.ts";

it("reads the times of EDN events and faults in nanoseconds since 1970", () => {
  const lines = [
    "{:process 0, :type :invoke, :f :write, :value 1, :time 1790000000000000123}",
    "{:process :nemesis, :type :info, :f :kill, :time 1790000000004000123}",
    "{:process 0, :type :ok, :f :write, :value 1, :time 1790000000009000123N}",
  ];
  expect(recordOfTexts([{ lines }], undefined)).toMatchObject({
    duration: expect.closeTo(9),
    faults: [{ startedAt: expect.closeTo(4) }],
  });
});

it("orders EDN operations by their call times in nanoseconds since 1970", () => {
  const lines = [
    "{:f :read, :output 1, :call 1790000000002000123, :return 1790000000003000123}",
    "{:f :write, :input 1, :call 1790000000000000123, :return 1790000000001000123}",
  ];
  expect(recordOfTexts([{ lines }], undefined).operations).toMatchObject([{ f: "write" }, { f: "read" }]);
});
