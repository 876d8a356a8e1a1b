import { expect, test } from "vitest";
import { volume } from "../../../test/volume.ts";
import { soundnessOf } from "./comparison.ts";
import { COMPARISONS } from "./references.ts";

/** Histories per model. `quorate-jepsen soundness` accepts any number. */
const HISTORIES = volume(500, 3_000);

/** Minimum share of each verdict for the comparison to be meaningful. */
const SHARE_MIN = 1 / 10;

test.each(Object.entries(COMPARISONS))(
  "the checker agrees with a brute-force search on small histories: %s",
  (_, compare) => {
    const { ok, illegal, disagreement } = soundnessOf(compare, 0, HISTORIES);
    expect(disagreement?.comparison.describe()).toBeUndefined();
    expect(ok).toBeGreaterThan(HISTORIES * SHARE_MIN);
    expect(illegal).toBeGreaterThan(HISTORIES * SHARE_MIN);
  },
);
