import { describe, it } from "vitest";
import { AccidentScene, accidents, rules } from "./file-accidents.ts";

// The nightly test tries each rule alone. Here, the rules with the same outcome share a cluster.
describe.each(accidents)("files that are %s under all members", (accident) => {
  const withOutcome = (...outcomes: string[]) => rules.filter((rule) => outcomes.includes(rule[accident]));

  it("follow the documented table", async () => {
    await using scene = await AccidentScene.start();
    for (const chosen of [
      withOutcome("repaired", "harmless"),
      withOutcome("may exit"),
      withOutcome("stops writes"),
    ])
      if (chosen.length > 0) await scene.check(chosen, accident, "all");
  });
});
