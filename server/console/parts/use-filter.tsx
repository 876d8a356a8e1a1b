import { useState } from "preact/hooks";

/** Returns a search field for a list, and a predicate that matches rows containing the search text. */
export function useFilter(label: string, placeholder: string) {
  const [text, setText] = useState("");
  const field = (
    <label>
      {label}
      <input
        type="search"
        placeholder={placeholder}
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </label>
  );
  const wanted = text.toLowerCase().replace(/(?<=.)\/$/, "");
  const matches = (...texts: readonly (string | null | undefined)[]): boolean =>
    texts.some((each) => each?.toLowerCase().includes(wanted));
  return { text, field, matches };
}

/** Shown in place of a list when no row matches the filter. */
export function NoMatch() {
  return <p class="nothing">Nothing matches the filter.</p>;
}
