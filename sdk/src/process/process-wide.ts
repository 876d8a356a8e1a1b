/**
 * Returns a value that all copies of the SDK in this process share, such as those of `quorate` and
 * `@quorate/sdk`. They may be of different versions, so a value whose type changes needs a new name.
 */
export function processWide<Value extends object>(name: string, initial: Value): Value {
  const key = Symbol.for(`quorate.${name}`);
  if (!(key in globalThis)) Reflect.defineProperty(globalThis, key, { value: initial });
  return Reflect.get(globalThis, key) ?? initial;
}
