/**
 * A message as the writer accepts it: a 64-bit field may be a number below 2^53, and a bytes field may be a
 * string with one character (0 to 255) per byte. So callers need not convert these first.
 */
export type Written<Field> =
  | Field
  | (Field extends bigint
      ? number
      : Field extends Uint8Array
        ? string
        : // The type of an unknown enum value is both a number and an object.
          Field extends number
          ? never
          : Field extends object
            ? { [Name in keyof Field]: Written<Field[Name]> }
            : never);
