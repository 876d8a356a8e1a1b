/** Text that is already HTML. */
export interface Markup {
  readonly html: string;
}

/** Escapes text for HTML elements and attributes. */
export function escapeHtml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

/**
 * A template tag for HTML. Interpolated values are escaped unless they are {@link Markup}, and arrays are
 * concatenated.
 */
export function html(
  texts: TemplateStringsArray,
  ...values: readonly (string | number | Markup | readonly Markup[])[]
): Markup {
  const shown = values.map((value) => {
    if (typeof value === "string" || typeof value === "number") return escapeHtml(String(value));
    return "html" in value ? value.html : value.map((one) => one.html).join("");
  });
  return { html: texts.map((text, at) => text + (shown[at] ?? "")).join("") };
}
