import { jsonOf } from "./outputs.ts";

/** Stands in a history for a value that JSON cannot represent, such as an HTTP response. */
interface NotJson {
  /** What the value was, or why it could not be converted. */
  readonly $notJson: string;
}

/** Copies a value as JSON, or returns a placeholder. Never throws. */
export function recordable(value: unknown): unknown {
  try {
    const text: string | undefined = jsonOf(value);
    const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
    // Built-in objects such as the Response of fetch keep their contents where JSON does not see them.
    const isLost = text === undefined || (text === "{}" && type !== "Object");
    return isLost ? { $notJson: type } : JSON.parse(text);
  } catch (error) {
    return { $notJson: error instanceof Error ? error.message.split("\n", 1).join() : "an error" };
  }
}

export function isNotJson(value: unknown): value is NotJson {
  return typeof value === "object" && value !== null && "$notJson" in value;
}

/** The message for a placeholder where the model needs the value. */
export function outputNeeded(f: string, { $notJson }: NotJson): string {
  return `the model needs the output of ${f}, which was not JSON (${$notJson}); return a plain value from the call, such as the body of the response`;
}
