import { expect, it } from "vitest";
import { withSection } from "./document.ts";

const document = "# A\n\ntext\n\n## B\n\nold\n\n### C\n\nolder\n\n## D\n\nstays\n";

it("replaces a section and its subsections, and leaves the rest of the document unchanged", () => {
  expect(withSection(document, "## B", "new")).toBe("# A\n\ntext\n\n## B\n\nnew\n\n## D\n\nstays\n");
  expect(withSection(document, "## D", "new")).toBe(document.replace("stays", "new"));
});

it("replaces a subsection up to the next heading of its own or a higher level", () => {
  expect(withSection(document, "### C", "new")).toBe(document.replace("older", "new"));
  const withSibling = document.replace("## D", "### D");
  expect(withSection(withSibling, "### C", "new")).toBe(withSibling.replace("older", "new"));
});

it("throws when the section does not exist", () => {
  expect(() => withSection(document, "## E", "new")).toThrow('no "## E"');
});
