import { useEffect, useState } from "preact/hooks";
import type { Me } from "../api/messages.ts";
import { call, messageOf } from "../api/request.ts";
import { ClusterPage } from "../cluster/cluster-page.tsx";
import { CoordinationPage } from "../coordination/coordination-page.tsx";
import { hasDrafts } from "../keys/drafts.ts";
import { KeysPage } from "../keys/keys-page.tsx";
import { MayAudit } from "../keys/use-authors.ts";
import { Alert } from "../parts/alert.tsx";
import { ReadOnly } from "../parts/change-button.tsx";
import { Dialog, PageHidden } from "../parts/dialog.tsx";
import { Icon } from "../parts/icon.tsx";
import { Notice } from "../parts/notice.tsx";
import { SecurityPage } from "../security/security-page.tsx";
import { addressOf, type Page, pages, type Route, useRoute } from "./route.ts";
import { SignIn } from "./sign-in.tsx";
import { StaleBanner } from "./stale-banner.tsx";
import { themes, useTheme } from "./theme.ts";
import { useVisitor } from "./use-visitor.ts";

const titles: Readonly<Record<Page, string>> = {
  cluster: "Cluster",
  keys: "Keys",
  coordination: "Coordination",
  security: "Security",
};

/** The whole page: who is signed in, the navigation, and one of the pages. */
export function Frame() {
  const { me, isOut, problem, enter } = useVisitor();
  const route = useRoute();
  useEffect(() => {
    document.title = me?.signedIn === true ? `${titles[route.page]} · Quorate` : "Quorate";
  }, [route.page, me]);
  if (me === undefined) {
    return (
      <main class="lonely">
        <h1>Quorate</h1>
        {problem === undefined ? <p>Connecting…</p> : <p role="alert">{problem}</p>}
      </main>
    );
  }
  if (!me.signedIn) return <SignIn done={enter} keepsToken={me.keepsToken === true} />;
  // Keep the page mounted, so that unsaved input survives an expired token.
  const page = (
    <div key={me.user} class="frame" hidden={isOut}>
      <button type="button" class="skip" onClick={toContent}>
        Skip to content
      </button>
      <header class="side">
        <a class="brand" href={addressOf("cluster")}>
          <img src="console/icon.svg" alt="" width="26" height="26" />
          <span>Quorate</span>
        </a>
        <nav aria-label="Pages">
          {pages.map((page) => (
            <a key={page} href={addressOf(page)} aria-current={page === route.page ? "page" : undefined}>
              <Icon name={page} />
              <span>{titles[page]}</span>
            </a>
          ))}
        </nav>
        <UserMenu me={me} signedOut={enter} />
      </header>
      <main id="content" tabIndex={-1}>
        <StaleBanner me={me} />
        {me.readOnly === true && (
          <p class="banner fine">
            This console is read-only. Make changes with the <code>quorate</code> command.
          </p>
        )}
        <ReadOnly.Provider value={me.readOnly === true}>
          <Shown route={route} me={me} />
        </ReadOnly.Provider>
        <Notice />
      </main>
    </div>
  );
  return (
    <>
      {isOut && <SignIn done={enter} />}
      <PageHidden.Provider value={isOut}>
        <MayAudit.Provider value={me.administrator === true}>{page}</MayAudit.Provider>
      </PageHidden.Provider>
    </>
  );
}

function toContent(): void {
  document.getElementById("content")?.focus();
}

function Shown({ route, me }: { readonly route: Route; readonly me: Me }) {
  switch (route.page) {
    case "cluster":
      return <ClusterPage me={me} />;
    case "keys":
      return <KeysPage path={route.rest} revision={route.revision ?? 0} me={me} />;
    case "coordination":
      return <CoordinationPage tab={route.rest.slice(1)} me={me} />;
    case "security":
      return <SecurityPage tab={route.rest.slice(1)} me={me} />;
  }
}

/** What still gives access after a sign-out. */
interface SignedOut {
  readonly hasCertificate: boolean;
  readonly keepsToken: boolean;
}

/** The signed-in user, the theme selector and the sign-out button. */
function UserMenu({ me, signedOut }: { readonly me: Me; readonly signedOut: (me: Me) => void }) {
  const [theme, setTheme] = useTheme();
  const next = themes[(themes.indexOf(theme) + 1) % themes.length] ?? "auto";
  const [problem, setProblem] = useState<string | undefined>();
  const leave = async (): Promise<void> => {
    if (hasDrafts() && !confirm("Sign out and discard your unsaved changes?")) return;
    try {
      const { hasCertificate, keepsToken } = await call<SignedOut>("sign-out");
      if (hasCertificate) setProblem("your browser's certificate signs you in. Remove it from the browser.");
      else signedOut({ secured: true, signedIn: false, keepsToken });
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
  };
  return (
    <div class="person">
      <p
        title={
          me.secured ? (me.roles ?? []).join(", ") : "Anyone who can reach this port can use the console"
        }
      >
        {me.secured ? me.user : "Authentication is off"}
      </p>
      <button type="button" class="quiet" onClick={() => setTheme(next)} title={`Theme: ${theme}`}>
        <Icon name={theme} />
        <span class="unseen">Theme: {theme}</span>
      </button>
      {me.secured && (
        <button type="button" class="quiet" onClick={leave} title="Sign out">
          <Icon name="leave" />
          <span class="unseen">Sign out</span>
        </button>
      )}
      {problem !== undefined && (
        <Dialog title="You are still signed in" close={() => setProblem(undefined)}>
          <Alert problem={`Signing out failed: ${problem}`} />
          <p>If this node is down, sign out in the console of another node, or close the browser.</p>
        </Dialog>
      )}
    </div>
  );
}
