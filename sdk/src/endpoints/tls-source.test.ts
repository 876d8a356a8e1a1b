import { rootCertificates } from "node:tls";
import { expect, it } from "vitest";
import { TlsSource } from "./tls-source.ts";

const [first, second] = rootCertificates;

it.each([
  ["is empty", ""],
  ["ends within its certificate", second.slice(0, 400)],
  ["ends within its second certificate", `${second}\n${first.slice(0, 400)}`],
])("keeps the earlier CA if the new file %s", async (_, truncated) => {
  let ca = first;
  const source = new TlsSource(() => ({ ca }));
  ca = truncated;
  expect(String((await source.current()).options.ca)).toBe(first);
  expect(source.explain("reset")).toContain("ca is incomplete");
  ca = `# renewed\r\n${second.replaceAll("\n", "\r\n")}\r\n\r\n`;
  expect(String((await source.current()).options.ca)).toBe(ca);
});
