import { OpenFeature, ProviderEvents } from "@openfeature/server-sdk";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { connect } from "../client/connect.ts";
import type { Quorate } from "../client/quorate.ts";
import { InvalidArgument, InvalidDocument, Unavailable } from "../errors/quorate-error.ts";
import { Cache } from "../recipes/cache/cache.ts";
import { type FlagDefinition, flagSchemas } from "./flag-definitions.ts";
import { QuorateProvider } from "./provider.ts";

const { startNode } = scriptedCluster();

let node: ScriptedNode;
let quorate: Quorate;

beforeEach(async () => {
  node = await startNode();
  quorate = await connect(node.endpoint);
});

afterEach(async () => {
  await OpenFeature.clearProviders();
  await quorate.close();
});

/** A flag that is on for `percent` percent of subjects, and for internal users. */
function rollout(percent: number): FlagDefinition {
  return {
    state: "ENABLED",
    variants: { on: true, off: false },
    defaultVariant: "off",
    targeting: {
      if: [
        { ends_with: [{ var: "email" }, "@example.com"] },
        "on",
        {
          fractional: [
            ["on", percent],
            ["off", 100 - percent],
          ],
        },
      ],
    },
  };
}

function next(event: ProviderEvents): Promise<unknown> {
  return new Promise((resolve) => OpenFeature.getClient().addHandler(event, resolve));
}

describe("feature flags", () => {
  it("rolls a flag out to a percentage of subjects, who keep it when the percentage grows", async () => {
    const config = await quorate.config("/flags", flagSchemas);
    await config.publish({ flags: { flags: { dark: rollout(20) } } });
    await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
    const client = OpenFeature.getClient();
    const subjects = Array.from({ length: 500 }, (_, index) => `user-${index}`);
    const chosen = async (): Promise<Set<string>> => {
      const all = subjects.map(async (targetingKey) => {
        return (await client.getBooleanValue("dark", false, { targetingKey })) ? [targetingKey] : [];
      });
      return new Set((await Promise.all(all)).flat());
    };
    const first = await chosen();
    expect(first.size).toBeGreaterThan(70);
    expect(first.size).toBeLessThan(130);
    expect(await chosen()).toEqual(first);
    const changed = next(ProviderEvents.ConfigurationChanged);
    await config.publish({ flags: { flags: { dark: rollout(50) } } });
    expect(await changed).toMatchObject({ flagsChanged: ["dark"] });
    const second = await chosen();
    expect(second.size).toBeGreaterThan(200);
    expect([...first].filter((subject) => !second.has(subject))).toEqual([]);
    expect(await client.getBooleanValue("dark", false, { targetingKey: "x", email: "a@example.com" })).toBe(
      true,
    );
  });

  it("evaluates variants of every type, and returns the default for an unknown flag", async () => {
    const config = await quorate.config("/flags", flagSchemas);
    const always = (value: string | number | { readonly rows: number }): FlagDefinition => ({
      state: "ENABLED",
      variants: { only: value },
      defaultVariant: "only",
    });
    const flags = { colour: always("red"), size: always(5), layout: always({ rows: 2 }) };
    await config.publish({ flags: { flags } });
    await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
    const client = OpenFeature.getClient();
    expect(await client.getStringDetails("colour", "blue")).toMatchObject({ value: "red", variant: "only" });
    expect(await client.getNumberValue("size", 1)).toBe(5);
    expect(await client.getObjectValue("layout", {})).toEqual({ rows: 2 });
    expect(await client.getBooleanDetails("none", true)).toMatchObject({
      value: true,
      errorCode: "FLAG_NOT_FOUND",
    });
  });

  it("keeps the last valid flags and reports stale when invalid flags are written", async () => {
    expectWarnings("INVALID_DOCUMENT");
    const config = await quorate.config("/flags", flagSchemas);
    await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
    const client = OpenFeature.getClient();
    const changed = next(ProviderEvents.ConfigurationChanged);
    await config.publish({ flags: { flags: { dark: rollout(100) } } });
    await changed;
    const invalid = { flags: { dark: { state: "PERHAPS" } } };
    await expect(config.publish({ flags: JSON.parse(JSON.stringify(invalid)) })).rejects.toBeInstanceOf(
      InvalidDocument,
    );
    const stale = next(ProviderEvents.Stale);
    await quorate.put("/flags/flags", JSON.stringify(invalid));
    await stale;
    expect([
      client.providerStatus,
      await client.getBooleanValue("dark", false, { targetingKey: "a" }),
    ]).toEqual(["STALE", true]);
    const ready = next(ProviderEvents.ConfigurationChanged);
    await config.rollback(config.revision);
    await ready;
    expect(client.providerStatus).toBe("READY");
  });

  it("the provider starts as stale if the stored flags are invalid", async () => {
    expectWarnings("INVALID_DOCUMENT");
    const config = await quorate.config("/flags", flagSchemas);
    await config.publish({ flags: { flags: { dark: rollout(100) } } });
    await quorate.put("/flags/flags", '{ "flags": { "dark": { "state": "PERHAPS" } } }');
    const stale = next(ProviderEvents.Stale);
    await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
    await stale;
    const client = OpenFeature.getClient();
    const value = await client.getBooleanValue("dark", false, { targetingKey: "a" });
    expect([client.providerStatus, value]).toEqual(["STALE", true]);
  });

  it("loads the flags once the cluster is available if it was down at startup", async () => {
    const admin = await quorate.config("/flags", flagSchemas);
    await admin.publish({ flags: { flags: { dark: rollout(100) } } });
    let tries = 0;
    const away: Pick<Quorate, "config"> = {
      config: (...given) => {
        tries += 1;
        return tries < 3 ? Promise.reject(new Unavailable("no node")) : quorate.config(...given);
      },
    };
    const provider = new QuorateProvider(away, "/flags");
    const ready = next(ProviderEvents.Ready);
    await expect(OpenFeature.setProviderAndWait(provider)).rejects.toThrow("no node");
    const client = OpenFeature.getClient();
    expect(client.providerStatus).toBe("ERROR");
    await ready;
    const value = await client.getBooleanValue("dark", false, { targetingKey: "a" });
    expect([client.providerStatus, value]).toEqual(["READY", true]);
  });

  it("the provider is stale while no node confirms the flags, and then becomes ready again", async () => {
    const admin = await quorate.config("/flags", flagSchemas);
    await admin.publish({ flags: { flags: { dark: rollout(100) } } });
    await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
    const client = OpenFeature.getClient();
    const stale = next(ProviderEvents.Stale);
    const silence = vi.spyOn(Cache.prototype, "silentMs", "get").mockReturnValue(60_000);
    await stale;
    const value = await client.getBooleanValue("dark", false, { targetingKey: "a" });
    expect([client.providerStatus, value]).toEqual(["STALE", true]);
    silence.mockRestore();
    await eventually(() => client.providerStatus === "READY");
  });

  it("the provider rejects arguments other than a client and a path", () => {
    expect(() => Reflect.construct(QuorateProvider, [{}, "/flags"])).toThrow(InvalidArgument);
    expect(() => Reflect.construct(QuorateProvider, [quorate])).toThrow(/path: expected a string/);
  });

  it("a provider closed during initialization stops watching the flags", async () => {
    const provider = new QuorateProvider(quorate, "/flags");
    const begins = provider.initialize();
    await provider.onClose();
    await expect(begins).rejects.toMatchObject({ code: "CANCELLED" });
  });
});
