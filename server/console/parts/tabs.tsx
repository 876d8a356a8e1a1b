import { useLayoutEffect, useRef } from "preact/hooks";
import { addressOf, type Page } from "../frame/route.ts";

interface TabsProps {
  readonly page: Page;
  /** The title of each tab, keyed by its name in the URL. */
  readonly titles: Readonly<Record<string, string>>;
  readonly current: string;
}

/** The tabs of a page, each with its own URL. */
export function Tabs({ page, titles, current }: TabsProps) {
  const nav = useRef<HTMLElement>(null);
  // Scroll the current tab into view, since not all tabs fit on a phone.
  useLayoutEffect(() => {
    nav.current?.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [current]);
  return (
    <nav ref={nav} class="tabs" aria-label="Sections">
      {Object.entries(titles).map(([name, title]) => (
        <a key={name} href={addressOf(page, `/${name}`)} aria-current={name === current ? "page" : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}
