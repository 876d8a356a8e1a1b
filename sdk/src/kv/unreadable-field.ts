/**
 * Makes reading a field throw, because its content did not fit in a response. The field is hidden from
 * loggers and from `JSON.stringify`, which still work.
 */
export function failOnRead<Result extends object>(
  result: Result,
  field: keyof Result,
  error: () => unknown,
): void {
  Object.defineProperty(result, field, {
    enumerable: false,
    get() {
      throw error();
    },
  });
}
