/** The built-in models, with their descriptions. */
export const MODELS = {
  register:
    "read, write, delete, and cas of [from, to]; a cas whose comparison failed is ok with result false; initially null",
  "cas-register":
    "the same as register, under its Knossos name; with another --initial, reads of null are ignored, as in Knossos",
  "multi-register":
    'txn of [["r", register, value], ["w", register, value]]; registers are initially null, or set by --initial, such as {"x": 0}',
  append: 'get, put and append of strings; initially ""',
  set: "add, remove, and read of a list of all elements; initially empty",
  counter: "add and read of whole numbers; initially 0",
  queue: "enqueue, and dequeue of the oldest element, or null when empty; initially empty",
  mutex: "acquire and release, with the holder in value if known; initially free",
  lock: "acquire of a fencing token, and write and release under it; a rejected write is ok with result false; confirm asserts that the lease of a token is alive, so it must hold the lock",
  permits: "the same for a semaphore with --initial permits; each holder has its own token",
  semaphore: "acquire and release of permits, 1 by default; --initial sets the number of permits",
  "list-append":
    'txn of [["append", key, element], ["r", key, list]], checked for cycles as by Elle; elements are unique for each key',
  bank: "transfer of {from, to, amount} and read of {account: balance}; --initial sets the starting balances",
} as const;

/** The name of a model. */
export type ModelName = keyof typeof MODELS | "custom";

/** Whether there is a model of that name. */
export function isModelName(name: string): name is ModelName {
  return Object.hasOwn(MODELS, name);
}
