import { expect, it } from "vitest";
import { loadCatalogue } from "../catalogue.ts";
import { reference } from "./reference.ts";

const catalogue = await loadCatalogue();

it("docs/reference/commands.md matches the generated reference (update it with `npx vitest run --project unit reference -u`)", async () => {
  await expect(reference(catalogue)).toMatchFileSnapshot("../../../docs/reference/commands.md");
});
