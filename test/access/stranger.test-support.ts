// The program of a caller without credentials on another machine. It prints the calls that a node admits.
import { admittedCalls, type Target } from "./every-call.test-support.ts";

const { ca, ...ports }: Target = JSON.parse(process.env.TARGET ?? "{}");
const plain = await admittedCalls(ports);
const secure = ca === undefined ? [] : await admittedCalls({ ...ports, ca });
console.log(JSON.stringify([...plain, ...secure]));
