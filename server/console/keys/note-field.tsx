/** The input field, named `note`, for the note on a new configuration version. */
export function NoteField() {
  return (
    <label>
      Note (optional)
      <input name="note" maxLength={256} placeholder="The reason for this change" />
    </label>
  );
}

/** Returns the form's note field, or "" if it has none. */
export function noteIn(fields: FormData): string {
  return String(fields.get("note") ?? "");
}
