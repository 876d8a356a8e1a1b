import { deepStrictEqual as equal, ok, rejects } from "node:assert";
import type * as Valibot from "valibot";
import { eventually } from "../../eventually.ts";
import type { Context } from "./context.ts";

export async function caches({ quorate }: Context): Promise<void> {
  await using cache = await quorate.cache("/cached");
  const byText = cache.index((entry) => entry.text());
  const changed: string[] = [];
  const unsubscribe = cache.onChange(({ changes }) => changed.push(...changes.map(({ path }) => path)));
  await cache.reach((await quorate.put("/cached/a", "1")).revision);
  await eventually(() => changed.includes("/cached/a"), "the cache's listener");
  equal([cache.get("/cached/a")?.text(), cache.entries().length, cache.toJSON().size], ["1", 1, 1]);
  equal([byText.keys(), byText.get("1").length], [["1"], 1]);
  unsubscribe();
  await cache.close();
}

export async function configurations({ quorate, sdk, load }: Context): Promise<void> {
  const { number, object, optional } = await load<typeof Valibot>("valibot");
  const schemas = { limits: optional(object({ requests: number() }), { requests: 0 }) };
  await using config = await quorate.config("/config", schemas);
  const seen: unknown[] = [];
  const unsubscribe = [
    config.onChange(({ documents }) => seen.push(documents.limits.requests)),
    config.onProblem(({ code }) => seen.push(code)),
  ];
  const first = await config.publish({ limits: { requests: 1 } });
  await config.publish({ limits: { requests: 2 } });
  await eventually(() => seen.includes(2), "the published documents");
  equal(config.diff(first.revision), [{ path: ["limits", "requests"], from: 1, to: 2 }]);
  equal(config.versions().length, 2);

  // Each draft loads another validator.
  for (const $schema of [
    "http://json-schema.org/draft-07/schema#",
    "https://json-schema.org/draft/2020-12/schema",
  ]) {
    await config.keepSchema({
      $schema,
      properties: { limits: { properties: { requests: { maximum: 10 } } } },
    });
    await rejects(config.publish({ limits: { requests: 11 } }), sdk.InvalidDocument);
  }
  await config.rollback(first.revision);
  await using restarted = await quorate.config("/config", schemas, { fallback: config.snapshot });
  await eventually(() => restarted.documents.limits.requests === 1, "the first documents");

  await restarted.close();
  await quorate.put("/config/limits", "not JSON");
  await eventually(() => seen.includes("INVALID_DOCUMENT"), "the problem");
  ok(config.toJSON());
  for (const each of unsubscribe) each();
  await config.close();
}

export async function discovery({ quorate }: Context): Promise<void> {
  await using registration = await quorate.register("/services/orders", "127.0.0.1:1");
  await using service = await quorate.discover("/services/orders");
  const instance = service.pick();
  ok(instance && registration.toJSON() && service.toJSON());
  let weight: number | undefined;
  const unsubscribe = service.onChange(([changed]) => {
    weight = changed?.weight;
  });
  await registration.update({ weight: 2 });
  await eventually(() => weight === 2, "the new weight");
  service.reportFailure(instance);
  unsubscribe();
  await registration.leave();
  await service.close();
}
