import { useState } from "preact/hooks";
import type { Me } from "../api/messages.ts";
import { call, messageOf } from "../api/request.ts";
import { Alert } from "../parts/alert.tsx";
import { Choice } from "../parts/choice.tsx";

const ways = { token: "Token", password: "Password" } as const;
const stored = "quorate-sign-in";

/** The way that last worked in this browser. Every cluster has tokens, but a new one has no passwords. */
function usualWay(): keyof typeof ways {
  return localStorage.getItem(stored) === "password" ? "password" : "token";
}

interface SignInProps {
  readonly done: (me: Me) => void;
  readonly keepsToken?: boolean;
}

/** Asks for a name and password, or for a token. */
export function SignIn({ done, keepsToken = false }: SignInProps) {
  const [way, setWay] = useState(usualWay);
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);
  const send = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    setProblem(undefined);
    try {
      const fields = new FormData(event.target as HTMLFormElement);
      const me = await call<Me>("sign-in", Object.fromEntries(fields));
      localStorage.setItem(stored, way);
      done(me);
    } catch (thrown) {
      setProblem(messageOf(thrown));
      setBusy(false);
    }
  };
  return (
    <main class="lonely">
      <img src="console/icon.svg" alt="" width="44" height="44" />
      <h1>Sign in to Quorate</h1>
      {keepsToken && (
        <p role="status">
          This browser has forgotten the token of your sign-in. The token itself works until it expires or is
          revoked.
        </p>
      )}
      <form onSubmit={send} class="card">
        <Choice label="Sign in with" titles={ways} current={way} choose={setWay} isSmall />
        {way === "password" ? (
          <>
            <label>
              User
              <input name="user" autocomplete="username" required spellcheck={false} />
            </label>
            <label>
              Password
              <input name="password" type="password" autocomplete="current-password" required />
            </label>
          </>
        ) : (
          <label>
            Token
            <input name="token" type="password" autocomplete="off" required />
          </label>
        )}
        <Alert problem={problem} />
        <button type="submit" class="main" disabled={isBusy}>
          Sign in
        </button>
      </form>
      <p class="hint">
        An administrator creates a token with <code>quorate token create USER --ttl 12h</code>, or sets a
        password with <code>quorate user passwd USER</code>. The first user is <code>root</code>.
      </p>
    </main>
  );
}
