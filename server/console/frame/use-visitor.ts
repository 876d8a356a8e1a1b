import { useLayoutEffect, useState } from "preact/hooks";
import type { Me } from "../api/messages.ts";
import { call, isDenied, messageOf, onSignedOut } from "../api/request.ts";
import { forgetDrafts } from "../keys/drafts.ts";

/** The delay before retrying a node that did not respond, in milliseconds. */
const RETRY_MS = 2_000;
/** The interval at which a change of the user's roles is noticed, in milliseconds. */
const POLL_MS = 5_000;

/** Who uses the page. */
export interface Visitor {
  /** Undefined until the node has responded. */
  readonly me: Me | undefined;
  /** Whether the node no longer accepts the credentials of `me`. */
  readonly isOut: boolean;
  /** Why the node has not responded yet. */
  readonly problem: string | undefined;
  /** Takes the result of a sign-in or a sign-out. */
  readonly enter: (me: Me) => void;
}

/** Loads the user and their permissions, and keeps them current. */
export function useVisitor(): Visitor {
  const [me, setMe] = useState<Me | undefined>();
  const [isOut, setOut] = useState(false);
  const [problem, setProblem] = useState<string | undefined>();
  const enter = (next: Me): void => {
    if (next.user !== me?.user) forgetDrafts();
    setOut(false);
    setMe(next);
  };
  const enterIfOpen = async (): Promise<void> => {
    if (document.hidden || (await call<Pick<Me, "secured">>("secured")).secured) return;
    const next = await call<Me>("me");
    if (next.signedIn) enter(next);
  };
  // A layout effect, so that the first request starts before the first paint.
  useLayoutEffect(() => {
    onSignedOut(() => setOut(true));
    if (isOut || me?.signedIn === false) {
      const timer = setInterval(() => void enterIfOpen().catch(() => undefined), POLL_MS);
      return () => clearInterval(timer);
    }
    // A response that was requested before a sign-in or a sign-out is out of date.
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const look = async (): Promise<void> => {
      try {
        const next = me !== undefined && document.hidden ? me : await call<Me>("me");
        if (isOver) return;
        // Another tab may have signed in as someone else. Unsaved edits are kept until the user decides.
        if (me !== undefined && (!next.signedIn || next.user !== me.user)) setOut(true);
        else if (JSON.stringify(next) !== JSON.stringify(me)) enter(next);
        else timer = setTimeout(look, POLL_MS);
      } catch (thrown) {
        if (isOver) return;
        setProblem(messageOf(thrown));
        if (!isDenied(thrown)) timer = setTimeout(look, me === undefined ? RETRY_MS : POLL_MS);
      }
    };
    if (me === undefined) void look();
    else timer = setTimeout(look, POLL_MS);
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [me, isOut]);
  return { me, isOut, problem, enter };
}
