import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/**
 * Focuses an element when `step` changes, if the change removed or disabled the focused element. Otherwise
 * keyboard navigation would restart at the top of the page. Does nothing on the first render.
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
