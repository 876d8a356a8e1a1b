import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";

it("the console protects only valid flagd flags, and a key of plain text blocks nothing", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using quorate = await cluster.connect();
  await quorate.put("/c/motd", "Welcome");
  const publish = async (flags: object) => {
    const path = "/c/flags";
    const edit = {
      path,
      text: JSON.stringify({ flags }),
      modRevision: (await quorate.get(path))?.modRevision ?? 0,
    };
    const response = await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/console/api/publish`, {
      method: "POST",
      headers: { "x-quorate-console": "1" },
      body: JSON.stringify({ path: "/c", edits: [edit] }),
    });
    return response.text();
  };
  const dark = { state: "ENABLED", variants: { on: true }, defaultVariant: "on" };
  for (const flags of [{}, { dark: true }, { dark }])
    expect(await publish(flags)).toContain('"published":true');
  expect(await publish({ dark: true })).toContain("invalid: flags:");
});
