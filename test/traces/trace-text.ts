/** An exported span. */
export interface ExportedSpan {
  /** The exporter of the span: a node, or the client. */
  readonly by: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  /** The parent span's ID; "" for a root span. */
  readonly parentId: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/**
 * Formats a trace as a tree of spans with their exporters, in an order that does not depend on timing. A span
 * whose parent is missing appears as a root.
 */
export function traceText(spans: readonly ExportedSpan[]): string {
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const lineOf = ({ name, by }: ExportedSpan): string => `${name} (${by})`;
  const sorted = spans.toSorted((a, b) => (lineOf(a) < lineOf(b) ? -1 : 1));
  const below = (parent: string, indent: string): string[] =>
    sorted
      .filter(({ parentId }) => (ids.has(parentId) ? parentId : "") === parent)
      .flatMap((span) => [`${indent}${lineOf(span)}`, ...below(span.spanId, `${indent}  `)]);
  return below("", "").join("\n");
}
