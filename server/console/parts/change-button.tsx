import { type ComponentProps, createContext } from "preact";
import { useContext } from "preact/hooks";

/** Whether the node runs with `--console read-only`. */
export const ReadOnly = createContext(false);

/** A button that starts a change. A read-only console does not show it. */
export function ChangeButton(
  props: Pick<ComponentProps<"button">, "class" | "onClick" | "disabled" | "children">,
) {
  return useContext(ReadOnly) ? null : <button type="button" {...props} />;
}
