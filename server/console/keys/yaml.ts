import {
  type CollectionTag,
  type Document,
  isCollection,
  isScalar,
  parseAllDocuments,
  parseDocument,
  type ScalarTag,
  type Tags,
  visit,
} from "yaml";

type Tag = ScalarTag | CollectionTag;

/** Numbers stay as they are written: JavaScript would round the long ones. */
const asWritten = (tag: Tag): Tag =>
  /:(?:int|float)$/.test(tag.tag) && !("collection" in tag && tag.collection)
    ? ({ ...tag, stringify: ({ source, value }) => source ?? String(value) } as ScalarTag)
    : tag;

const customTags = (tags: Tags): Tags => tags.map((tag) => (typeof tag === "string" ? tag : asWritten(tag)));

/** Re-indents valid YAML, preserving comments and number literals. */
export function formattedYaml(text: string): string {
  const documents = parseAllDocuments(text, { customTags });
  return documents.length === 0
    ? text
    : documents.map((document) => document.toString({ lineWidth: 0 })).join("");
}

/** Returns the first YAML syntax error and its offset. */
export function yamlError(text: string): { readonly at: number; readonly message: string } | undefined {
  const [error] = parseAllDocuments(text).flatMap(({ errors }) => errors);
  return error && { at: error.pos[0], message: error.message.replace(/:?\n.*/s, "") };
}

/** Converts JSON to YAML, with one value per line. */
export function yamlOfJson(text: string): string {
  const document = parseDocument(text, { uniqueKeys: false, customTags, compat: "yaml-1.1" });
  visit(document, (_, node) => {
    if (isCollection(node)) node.flow = false;
    else if (isScalar(node) && typeof node.value === "string") delete node.type;
  });
  return document.toString({ lineWidth: 0 });
}

/** Converts each document of a YAML text to JSON. Throws an Error with the position of a syntax error. */
export function jsonOfYaml(text: string): string {
  return parseAllDocuments(text, { intAsBigInt: true, merge: true }).map(jsonOfDocument).join("\n");
}

function jsonOfDocument(document: Document): string {
  const [problem] = document.errors;
  if (problem !== undefined) throw problem;
  // A number that is too long for JavaScript is shown as text, not rounded.
  visit(document, {
    Scalar(_, node) {
      const { value, source = "" } = node;
      if (typeof value === "number" && Number.isFinite(value) && digitsOf(source) !== digitsOf(String(value)))
        node.value = source;
    },
  });
  const exact = (_: string, value: unknown): unknown => {
    // JSON.stringify would show NaN and Infinity as null.
    if (typeof value === "number" && !Number.isFinite(value))
      throw new Error(`JSON cannot represent ${value}`);
    if (typeof value !== "bigint") return value;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  };
  return JSON.stringify(document.toJS(), exact, 2);
}

/** The significant digits of a decimal number. */
function digitsOf(number: string): string {
  return number.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
}
