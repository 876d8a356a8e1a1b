import type { ComponentChildren } from "preact";

/** A block of text that can be scrolled with the keyboard. */
export function LongText({
  label,
  children,
}: {
  readonly label: string;
  readonly children: ComponentChildren;
}) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: whoever has no mouse must reach it to scroll it
    <section class="text" aria-label={label} tabIndex={0}>
      <pre>{children}</pre>
    </section>
  );
}
