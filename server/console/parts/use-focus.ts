import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/**
 * Gives the focus to an element when `step` changes, if what had it is gone or disabled by that: else the
 * keyboard begins again at the top of the page. Not at first.
 */
export function useFocusAfter<Focused extends HTMLElement>(step: unknown): RefObject<Focused | null> {
  const element = useRef<Focused>(null);
  const before = useRef(step);
  useLayoutEffect(() => {
    const { activeElement, body } = document;
    // A dialog leaves the focus on #content if the button that opened it is gone.
    const isLost = activeElement === body || activeElement?.matches(":disabled, #content") === true;
    if (before.current !== step && isLost) element.current?.focus();
    before.current = step;
  }, [step]);
  return element;
}
