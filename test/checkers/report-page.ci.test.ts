import { expect, it } from "vitest";
import { check, Recorder, report } from "#checker";
import { Browser, browserProgram } from "../console/browser.ts";
import { eventuallyPasses } from "../eventually.ts";

const program = browserProgram();

/** Collects the colour behind each number that the timeline draws. */
const RECORD_BACKGROUNDS = `{
  globalThis.backgrounds = {};
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y, ...rest) {
    backgrounds[text] = this.getImageData(x + 2, y - 4, 1, 1).data.join();
    fillText.call(this, text, x, y, ...rest);
  };
}`;

it.runIf(program !== undefined)(
  "the timeline numbers a violation's operations on a readable background",
  async () => {
    const recorder = new Recorder();
    await recorder.record({ f: "read" }, () => "never written");
    await using browser = await Browser.start(program ?? "");
    const page = await browser.open("about:blank", { colorScheme: "light" });
    await page.evaluate(RECORD_BACKGROUNDS);
    await page.setContent(report(recorder, check(recorder, "register")));
    await eventuallyPasses(async () => expect(await page.evaluate("backgrounds[1]")).toBe("255,255,255,255"));
    expect(browser.complaints).toEqual([]);
  },
);

/** Collects the texts that the timeline draws, and whether it squeezes them. */
const RECORD_TEXTS = `{
  globalThis.drawn = [];
  CanvasRenderingContext2D.prototype.fillText = (text, x, y, widthMax) => drawn.push([text, widthMax]);
}`;

it.runIf(program !== undefined)(
  "the timeline shortens a long process name, and shows keys in its bars",
  async () => {
    const process = `0 of ${"a-long-folder/".repeat(20)}client-7.jsonl`;
    const history = ["invoke", "ok"].map((type) => ({ process, type, f: "read", key: "<k>", value: 1 }));
    await using browser = await Browser.start(program ?? "");
    const page = await browser.open("about:blank", { colorScheme: "light" });
    await page.evaluate(RECORD_TEXTS);
    await page.setContent(report(history, check(history, "register")));
    await eventuallyPasses(async () =>
      expect(await page.evaluate("drawn.filter(([, widthMax]) => !widthMax).map(([text]) => text)")).toEqual(
        expect.arrayContaining(["read <k> 1", expect.stringMatching(/^process 0 of .*….*client-7\.jsonl$/)]),
      ),
    );
  },
);
