import { type ComponentChildren, createContext } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/request.ts";
import { Alert } from "./alert.tsx";
import { Icon } from "./icon.tsx";
import { announce } from "./notice.tsx";
import { useFocusAfter } from "./use-focus.ts";

/** Whether the sign-in form has replaced the page. An open dialog would block the form, though unseen. */
export const PageHidden = createContext(false);

interface DialogProps {
  readonly title: string;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

/**
 * A modal dialog that closes on Escape. It focuses its first field, and returns the focus to its opener when
 * it closes.
 */
export function Dialog({ title, close, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const isHidden = useContext(PageHidden);
  useLayoutEffect(() => {
    if (isHidden) return undefined;
    const dialog = element.current;
    const opener = document.activeElement;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("input, textarea, select")?.focus();
    return () => {
      dialog?.close();
      // The dialog's action may have removed the button that opened it.
      const isThere = opener instanceof HTMLElement && opener.isConnected;
      (isThere ? opener : document.getElementById("content"))?.focus({ preventScroll: true });
    };
  }, [isHidden]);
  const keepTyped = (event: KeyboardEvent): void => {
    if (event.key !== "Escape" || !element.current?.querySelector("textarea")?.value) return;
    event.preventDefault();
    if (confirm("Discard what you have entered?")) close();
  };
  return (
    <dialog ref={element} onCancel={close} onKeyDown={keepTyped} aria-label={title}>
      <header>
        <h2>{title}</h2>
        <button type="button" class="quiet" onClick={close} title="Close">
          <Icon name="close" />
          <span class="unseen">Close</span>
        </button>
      </header>
      {children}
    </dialog>
  );
}

interface ConfirmProps {
  readonly title: string;
  /** The label of the confirm button. */
  readonly action: string;
  readonly isDangerous?: boolean;
  readonly isReady?: boolean;
  /** A description of the action's effects. */
  readonly children: ComponentChildren;
  /** Performs the action, with the values of the form fields in `children`. */
  readonly run: (fields: FormData) => Promise<unknown>;
  /** Announced once `run` has succeeded. Omitted if `run` shows a result of its own. */
  readonly result?: string;
  readonly close: () => void;
}

/** A confirmation dialog that runs an action and shows its error, if any. */
export function Confirm(props: ConfirmProps) {
  const { title, action, isDangerous = false, isReady = true, children, run, result, close } = props;
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);
  const button = useFocusAfter<HTMLButtonElement>(problem);
  const send = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.target as HTMLFormElement);
    setBusy(true);
    setProblem(undefined);
    try {
      await run(fields);
      if (result !== undefined) announce(result);
      close();
    } catch (thrown) {
      setProblem(messageOf(thrown));
      setBusy(false);
    }
  };
  return (
    <Dialog title={title} close={close}>
      <form onSubmit={send}>
        {children}
        <Alert problem={problem} />
        <footer>
          <button type="button" onClick={close}>
            Cancel
          </button>
          <button
            ref={button}
            type="submit"
            class={isDangerous ? "danger" : "main"}
            disabled={isBusy || !isReady}
          >
            {action}
          </button>
        </footer>
      </form>
    </Dialog>
  );
}
