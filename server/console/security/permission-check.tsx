import { useState } from "preact/hooks";
import { call, messageOf } from "../api/request.ts";
import { Alert } from "../parts/alert.tsx";
import { placeOf, type Rule, rights, textOfRule, wireRight } from "./rules.ts";

interface Decision {
  readonly question: string;
  readonly allowed: boolean;
  readonly rule?: Rule;
}

/** Shows whether a user has a permission, and which rule decides it. */
export function PermissionCheck() {
  const [decision, setDecision] = useState<Decision | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const look = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.target as HTMLFormElement);
    const [user, right, typed = ""] = ["user", "right", "path"].map((name) => String(fields.get(name) ?? ""));
    const { path, recursive } = placeOf(typed, fields.get("recursive") !== null);
    setProblem(undefined);
    try {
      const found = await call<{ allowed?: boolean; rule?: Rule }>("Auth/check", {
        user,
        path,
        recursive,
        right: wireRight(right ?? ""),
      });
      const question = `${user} ${found.allowed === true ? "may" : "may not"} ${right} ${path}${recursive ? " and its subtree" : ""}`;
      setDecision({
        question,
        allowed: found.allowed === true,
        ...(found.rule === undefined ? {} : { rule: found.rule }),
      });
    } catch (thrown) {
      setDecision(undefined);
      setProblem(messageOf(thrown));
    }
  };
  return (
    <section aria-label="Permissions" class="card">
      <form onSubmit={look} class="across">
        <label>
          User
          <input name="user" required spellcheck={false} />
        </label>
        <label>
          Permission
          <select name="right">
            {rights.map((right) => (
              <option key={right} value={right}>
                {right}
              </option>
            ))}
          </select>
        </label>
        <label>
          Path
          <input name="path" required defaultValue="/" spellcheck={false} />
        </label>
        <label class="check">
          <input type="checkbox" name="recursive" />
          Include subtree
        </label>
        <button type="submit" class="main">
          Check
        </button>
      </form>
      <Alert problem={problem} />
      {decision !== undefined && (
        <p class={`banner ${decision.allowed ? "fine" : "wrong"}`} role="status">
          <strong>{decision.question}.</strong>{" "}
          {decision.rule === undefined
            ? decision.allowed
              ? "Administrators have all permissions."
              : "No rule in the user's roles allows it."
            : `Matching rule: ${textOfRule(decision.rule)}`}
        </p>
      )}
    </section>
  );
}
