import { useState } from "preact/hooks";
import type { Me } from "../api/messages.js";
import { call, messageOf } from "../api/request.js";
import { Alert } from "../parts/alert.js";
import { Choice } from "../parts/choice.js";

const ways = { password: "Password", token: "Token" } as const;

/** Asks for a name and password, or for a token. */
export function SignIn({ done }: { readonly done: (me: Me) => void }) {
  const [way, setWay] = useState<keyof typeof ways>("password");
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);
  const send = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    setProblem(undefined);
    try {
      const fields = new FormData(event.target as HTMLFormElement);
      done(await call<Me>("sign-in", Object.fromEntries(fields)));
    } catch (thrown) {
      setProblem(messageOf(thrown));
      setBusy(false);
    }
  };
  return (
    <main class="lonely">
      <img src="console/icon.svg" alt="" width="44" height="44" />
      <h1>Sign in to Quorate</h1>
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
        Create a token with <code>quorate token create USER</code>, or set a password with{" "}
        <code>quorate user passwd USER</code>.
      </p>
    </main>
  );
}
