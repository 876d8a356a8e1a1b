import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";

const root = join(import.meta.dirname, "../..");
const readme = readFileSync(join(root, "README.md"), "utf8");
const containers = readFileSync(join(root, "deploy/README.md"), "utf8");

interface Service {
  readonly build?: string;
  readonly ports: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const {
  services: { quorate: _, ...services },
}: { services: Readonly<Record<string, Service>> } = parse(readFileSync(join(root, "compose.yaml"), "utf8"), {
  merge: true,
});

it("deploy/README.md runs the command line in a service that compose.yaml builds and configures for it", () => {
  const [, name = ""] = /^docker compose exec (\S+) quorate status --wait \w+$/m.exec(containers) ?? [];
  const endpoints = Object.keys(services).map((service) => `${service}:7400`);
  expect(services[name]).toMatchObject({ build: ".", environment: { QUORATE_ENDPOINTS: endpoints.join() } });
});

it("only one service builds the image that all of them use", () => {
  expect(Object.values(services).filter(({ build }) => build !== undefined)).toHaveLength(1);
});

it("README's program connects to the client ports that compose.yaml publishes and advertises", () => {
  const endpoints = /connect\("([^"]+)"\)/.exec(readme)?.[1]?.split(",") ?? [];
  expect(Object.values(services)).toMatchObject(
    endpoints.map((endpoint) => ({
      ports: expect.arrayContaining([`${endpoint}:7400`]),
      environment: { QUORATE_CLIENT_ADVERTISE: endpoint },
    })),
  );
});
