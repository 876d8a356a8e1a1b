/** The number of elements before `value` in an ascending list. */
export function countBefore<Value extends number | string>(list: readonly Value[], value: Value): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((list[middle] ?? value) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
