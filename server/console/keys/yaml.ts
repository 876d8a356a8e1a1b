import { type CollectionTag, isCollection, isScalar, parseDocument, type ScalarTag, visit } from "yaml";

type Tag = ScalarTag | CollectionTag;

/** Numbers stay as they are written: JavaScript would round the long ones. */
const asWritten = (tag: Tag): Tag =>
  /:(?:int|float)$/.test(tag.tag) && !("collection" in tag && tag.collection)
    ? ({ ...tag, stringify: ({ source, value }) => source ?? String(value) } as ScalarTag)
    : tag;

/** JSON as YAML, with a line for each value. */
export function yamlOfJson(text: string): string {
  const document = parseDocument(text, {
    uniqueKeys: false,
    customTags: (tags) => tags.map((tag) => (typeof tag === "string" ? tag : asWritten(tag))),
  });
  visit(document, (_, node) => {
    if (isCollection(node)) node.flow = false;
    else if (isScalar(node) && typeof node.value === "string") delete node.type;
  });
  return document.toString({ lineWidth: 0 });
}

/** YAML as JSON. Throws an Error that says where it is no YAML. */
export function jsonOfYaml(text: string): string {
  const document = parseDocument(text, { intAsBigInt: true });
  const [problem] = document.errors;
  if (problem !== undefined) throw problem;
  // A number that is too long for JavaScript is shown as text, not rounded.
  const exact = (_: string, value: unknown): unknown => {
    // JSON.stringify would show NaN and Infinity as null.
    if (typeof value === "number" && !Number.isFinite(value)) throw new Error(`JSON has no number ${value}`);
    if (typeof value !== "bigint") return value;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  };
  return JSON.stringify(document.toJS(), exact, 2);
}
