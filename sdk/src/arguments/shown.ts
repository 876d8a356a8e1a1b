/** Maximum number of characters of a string shown in an error message. */
const SHOWN_UNITS_MAX = 40;

/**
 * Describes any value briefly for an error message. Objects may hold secrets, so only their type is shown
 * and, with `fields`, their field names.
 */
export function shown(value: unknown, { fields = false } = {}): string {
  switch (typeof value) {
    case "undefined":
      return "nothing";
    case "string":
      return `the string ${JSON.stringify(value.length > SHOWN_UNITS_MAX ? `${value.slice(0, SHOWN_UNITS_MAX)}…` : value)}`;
    case "number":
      return `the number ${Object.is(value, -0) ? "-0" : value}`;
    case "bigint":
      return "a bigint";
    case "boolean":
      return String(value);
    case "symbol":
      return "a symbol";
    case "function":
      return isClass(value) ? "a class" : "a function";
    case "object":
      return value === null ? "null" : shownObject(value, fields);
  }
}

/** Whether a function was declared as a class. */
export function isClass(value: object): boolean {
  return /^class\b/.test(Function.prototype.toString.call(value));
}

function shownObject(value: object, fields: boolean): string {
  try {
    if (Array.isArray(value)) return "an array";
    const { name } = value.constructor ?? {};
    if (name === "Promise") return "a Promise: is an `await` missing?";
    if (typeof name !== "string" || name === "" || name === "Object") {
      const names = fields ? Object.keys(value).join(", ") : "";
      if (names === "") return isPlain(value) ? "an object" : "an object with a custom prototype";
      return `an object with ${names.slice(0, SHOWN_UNITS_MAX)}`;
    }
    return `an object of class ${name.slice(0, SHOWN_UNITS_MAX)}`;
  } catch {
    // A revoked proxy, or a getter that throws.
    return "an object that cannot be inspected";
  }
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
