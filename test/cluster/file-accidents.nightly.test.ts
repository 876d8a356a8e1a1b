import { describe, it } from "vitest";
import { AccidentScene, accidents, rules } from "./file-accidents.ts";

describe.each(rules)("$files", (rule) => {
  for (const accident of accidents) {
    it.each(["one", "all"] as const)(`${accident} on %s of three: ${rule[accident]}`, async (members) => {
      await using scene = await AccidentScene.start();
      await scene.check([rule], accident, members);
    });
  }
});
