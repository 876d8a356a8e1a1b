import { useState } from "preact/hooks";

/** A search field for a list, and a test of whether any of a row's texts contains what it holds. */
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

/** Shown in place of a list whose rows the filter has all removed. */
export function NoMatch() {
  return <p class="nothing">Nothing matches the filter.</p>;
}
