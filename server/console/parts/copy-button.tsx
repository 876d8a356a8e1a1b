import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";

/** Milliseconds for which the result is shown. */
const RESULT_MS = 3_000;

interface CopyButtonProps {
  readonly text: string;
  /** The tooltip of a button that shows only an icon. */
  readonly title?: string;
  readonly children: ComponentChildren;
}

/** Copies a text to the clipboard, and shows whether that worked. */
export function CopyButton({ text, title, children }: CopyButtonProps) {
  const [result, setResult] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setResult(""), RESULT_MS);
    return () => clearTimeout(timer);
  }, [result]);
  const click = async (): Promise<void> => setResult((await copy(text)) ? "Copied" : "Could not copy");
  return (
    <>
      <button type="button" class={title === undefined ? "" : "quiet"} title={title} onClick={click}>
        {children}
      </button>
      <span class="hint copied" aria-live="polite">
        {result}
      </span>
    </>
  );
}

async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Browsers offer the Clipboard API only over HTTPS and on localhost.
    const fill = (event: ClipboardEvent): void => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", fill);
    const isCopied = document.execCommand("copy");
    document.removeEventListener("copy", fill);
    return isCopied;
  }
}
