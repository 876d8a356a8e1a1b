/** The waits of `lockstep.c`, and those for a contended mutex, which depend on the kernel's scheduling. */
const WAITS = /^(?:syscall$|__lll_lock_)/;

const pageOf = (address: number): number => Math.floor(address / 4_096);

/** Instructions of one function. */
export interface FunctionCost {
  own: number;
  /** Those of the functions that it calls. Recursive calls are counted again at each level. */
  callees: number;
}

/** What one thread did in one window. */
export interface Profile {
  instructions: number;
  systemCalls: number;
  readonly functions: Map<string, FunctionCost>;
}

/** Returns the name of the JavaScript function at an address, if there is one. */
export type NameAt = (address: number) => string | undefined;

/** Reads the output of V8's `--perf-basic-prof`. The tiers of a function get the same name. */
export function parseCodeMap(text: string): NameAt {
  const pages = new Map<number, { start: number; end: number; name: string }[]>();
  for (const [, from = "", size = "", title = ""] of text.matchAll(/^(\w+) (\w+) (.*)$/gm)) {
    const start = Number.parseInt(from, 16);
    const end = start + Number.parseInt(size, 16);
    const name = title.replace(/^\w+:[~^+*]'?/, "").replace(/ (?:file:)?\/.*\//, " ");
    // The newest code comes first, because it may have taken the place of older code.
    for (let page = pageOf(start); page <= pageOf(end); page++)
      pages.set(page, [{ start, end, name }, ...(pages.get(page) ?? [])]);
  }
  return (address) =>
    pages.get(pageOf(address))?.find(({ start, end }) => address >= start && address < end)?.name;
}

/**
 * Reads an uncompressed callgrind file whose columns are an address, instructions and system calls. It leaves
 * out the work of `lockstep.c`.
 */
export function parseProfile(text: string, nameAt: NameAt): Profile {
  const profile: Profile = { instructions: 0, systemCalls: 0, functions: new Map() };
  let [object, symbol, previous] = ["", "", ""];
  for (const line of text.split("\n")) {
    const isCall = previous.startsWith("calls=");
    previous = line;
    if (line.startsWith("ob=")) object = line.slice(3);
    if (line.startsWith("fn=")) symbol = line.slice(3).replace(/'\d+$/, "");
    if (!line.startsWith("0x") || WAITS.test(symbol) || object.endsWith("/lockstep.node")) continue;
    const [address = 0, instructions = 0, systemCalls = 0] = line.split(" ").map(Number);
    const name = nameAt(address) ?? symbol;
    const cost = profile.functions.get(name) ?? { own: 0, callees: 0 };
    profile.functions.set(name, cost);
    if (isCall) cost.callees += instructions;
    else {
      cost.own += instructions;
      profile.instructions += instructions;
      profile.systemCalls += systemCalls;
    }
  }
  if (!/^totals: [1-9]/m.test(text)) throw new Error("callgrind's profile is empty or incomplete");
  return profile;
}
