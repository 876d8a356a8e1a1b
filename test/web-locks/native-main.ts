// Usage: node native-main.js SEED…. Prints the records of those programs on `navigator.locks`, as JSON.
import { type Manager, runProgram } from "./program.js";

const { locks }: { locks: Manager } = Reflect.get(globalThis, "navigator");
const records: unknown[] = [];
for (const seed of process.argv.slice(2)) records.push(await runProgram([locks, locks], Number(seed)));
console.log(JSON.stringify(records));
