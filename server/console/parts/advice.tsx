/** Renders text, formatting the parts in backquotes as commands. */
export function Advice({ text }: { readonly text: string }) {
  return <>{text.split("`").map((part, at) => (at % 2 === 1 ? <code>{part}</code> : part))}</>;
}
