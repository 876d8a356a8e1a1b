import { readdirSync, readFileSync, statSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { environmentVariable, optionName } from "../../server/src/options/option.ts";
import { optionDefinitions } from "../../server/src/options/server-options.ts";
import { deployed } from "./program.ts";

it("every deployment file sets only options that exist", () => {
  const ofServer = Object.keys(optionDefinitions).map((name) => environmentVariable(optionName(name)));
  // The command line's variables are listed in its generated reference.
  const ofCommands =
    readFileSync(deployed("../docs/reference/commands.md"), "utf8").match(/\bQUORATE_\w+/g) ?? [];
  const known = new Set([environmentVariable("config"), ...ofServer, ...ofCommands]);
  const below = readdirSync(deployed(""), { recursive: true, encoding: "utf8" });
  const files = [...below, "../Dockerfile", "../compose.yaml"].filter((file) =>
    statSync(deployed(file)).isFile(),
  );
  const set = files.flatMap((file) =>
    [...readFileSync(deployed(file), "utf8").matchAll(/\bQUORATE_\w+/g)].map(([name]) => ({ file, name })),
  );
  expect(set.length).toBeGreaterThan(30);
  expect(set.filter(({ name }) => !known.has(name))).toEqual([]);
  // Every configured CA needs a revocation list, so that access can be revoked.
  const authorities = set.filter(({ name }) => /^QUORATE_(?:CLIENT|PEER)_TLS_CA$/.test(name));
  expect(authorities.length).toBeGreaterThan(5);
  const lists = authorities.map(({ file, name }) => ({ file, name: name.replace(/CA$/, "CRL") }));
  expect(
    lists.filter((list) => !set.some(({ file, name }) => file === list.file && name === list.name)),
  ).toEqual([]);
});

it.each(["kubernetes/base/configuration.yaml", "helm/quorate/templates/_settings.tpl"])(
  "turns the console off in %s, because the HTTP port is open to monitoring",
  (file) => {
    expect(readFileSync(deployed(file), "utf8")).toMatch(/^ *QUORATE_CONSOLE(?:=off|: "off")$/m);
  },
);

it("advertises the etcd port that compose publishes for each node", () => {
  const { services } = parse(readFileSync(deployed("container/compose.etcd.yaml"), "utf8")) as {
    services: Record<string, { environment: Record<string, string>; ports: string[] }>;
  };
  expect(Object.keys(services)).toEqual(["q1", "q2", "q3"]);
  for (const { environment, ports } of Object.values(services)) {
    const inside = environment.QUORATE_ETCD_LISTEN?.split(":")[1];
    expect(ports).toEqual([`${environment.QUORATE_ETCD_ADVERTISE}:${inside}`]);
  }
});
