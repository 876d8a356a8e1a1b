import { expect, it } from "vitest";
import { compileSchema } from "./config-schema.ts";

const number = { type: "number" };

it.each([
  ["http://json-schema.org/draft-07/schema#", { items: [number] }],
  ["https://json-schema.org/draft-07/schema", { items: [number] }],
  ["https://json-schema.org/draft/2020-12/schema", { prefixItems: [number] }],
  ["http://json-schema.org/draft/2020-12/schema#", { prefixItems: [number] }],
  [undefined, { prefixItems: [number] }],
])("validates by the draft %s", async ($schema, pair) => {
  const validate = await compileSchema({ $schema, properties: { pair } });
  expect(validate({ pair: [1] })).toEqual([]);
  expect(validate({ pair: ["1"] })).toEqual([{ document: "pair", path: ["0"], message: "must be number" }]);
});

it.each(["http://json-schema.org/draft-04/schema#", "https://json-schema.org/draft/2019-09/schema"])(
  "names the supported drafts instead of %s",
  async ($schema) => {
    await expect(compileSchema({ $schema })).rejects.toThrow("only drafts 7 and 2020-12 are supported");
  },
);
