import { expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { ReadPace } from "./read-pace.ts";

it("slow reads run in order over several event-loop iterations, and fast ones immediately", async () => {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  try {
    const pace = new ReadPace();
    const made: string[] = [];
    const read = (name: string, tookMs: number) => (): void => {
      nowMs += tookMs;
      made.push(name);
    };
    const refuse = (): void => expect.unreachable("the node goes on");
    for (let i = 0; i < 5; i += 1) pace.run(read(`quick ${i}`, 0), refuse);
    expect(made).toHaveLength(5);
    for (let i = 0; i < 5; i += 1) pace.run(read(`slow ${i}`, bounds.readsTurnMs / 2), refuse);
    expect(made.slice(5)).toEqual(["slow 0", "slow 1"]);
    setImmediate(() => made.push("others"));
    while (made.length < 11) await new Promise((resolve) => setImmediate(resolve));
    expect(made.slice(7)).toEqual(["slow 2", "slow 3", "others", "slow 4"]);
    pace.run(read("later", 0), refuse);
    expect(made.at(-1)).toBe("later");
  } finally {
    vi.restoreAllMocks();
  }
});
