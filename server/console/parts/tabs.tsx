import { useLayoutEffect, useRef } from "preact/hooks";
import { addressOf, type Page } from "../frame/route.js";

interface TabsProps {
  readonly page: Page;
  /** What each is called, by its name in the address. */
  readonly titles: Readonly<Record<string, string>>;
  readonly current: string;
}

/** The parts of a page, each with an address of its own. */
export function Tabs({ page, titles, current }: TabsProps) {
  const nav = useRef<HTMLElement>(null);
  // On a phone there is not room for all.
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
