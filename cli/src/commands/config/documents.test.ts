import { expect, it } from "vitest";
import { parseDocument } from "./documents.js";

const parsed = (text: string): Promise<unknown> => parseDocument("VALUE", text);

it("a document is read from JSON and YAML", async () => {
  expect(await parsed("requests: 100\nratio: 0.50\nfactor: 1.0\nzip: '01234'")).toEqual({
    requests: 100,
    ratio: 0.5,
    factor: 1,
    zip: "01234",
  });
  expect(await parsed('{"version": 1.10, "many": 1e5}')).toEqual({ version: 1.1, many: 100_000 });
});

it("digits that would lose characters as a number are refused, with what to write", async () => {
  for (const text of ["0041791234567", "+4930123456", "01234", "1.10", "1e5", "0x1F"]) {
    await expect(parsed(text), text).rejects.toThrow(`${text} would become the number`);
    await expect(parsed(`phones: [${text}]`), text).rejects.toThrow("write it in quotes");
  }
});

it("a no-break space does not turn a field or an element into a text", async () => {
  for (const text of ["limits:\n  requests:\u00a0100", "hosts:\n  -\u00a0db1"]) {
    await expect(parsed(text)).rejects.toThrow("would become a text; it has no-break spaces");
  }
  expect(await parsed("a: 'b:\u00a0c'\nprice: 5\u00a0€")).toEqual({ a: "b:\u00a0c", price: "5\u00a0€" });
});

it("what keeps a document from being read is named", async () => {
  await expect(parsed("a: 1\rb: 2\r")).rejects.toThrow("carriage returns alone");
  await expect(parsed("```yaml\na: 1\n```\n")).rejects.toThrow("code fence of Markdown");
});
