/** An error message that screen readers announce. Renders nothing if there is no problem. */
export function Alert({ problem }: { readonly problem: string | undefined }) {
  return problem === undefined ? null : (
    <p class="problem" role="alert">
      {problem}
    </p>
  );
}
