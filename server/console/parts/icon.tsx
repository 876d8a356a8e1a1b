/** SVG paths in a 24×24 view box. */
const outlines = {
  cluster:
    "M12 3.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5M5.5 15a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5M18.5 15a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5M10.8 8.2 6.8 15M13.2 8.2l4 6.8M8 17.5h8",
  keys: "M4 5h7M4 12h4M8 12h8M8 19h12M6 5v14h2M6 12h2",
  coordination: "M7 11V8a5 5 0 0 1 10 0v3M5.5 11h13v9h-13zM12 14.5v2",
  security: "M12 3.5l7 2.5v5.5c0 4.3-2.9 7.4-7 9-4.1-1.6-7-4.7-7-9V6zM9 12l2.2 2.2L15.2 10",
  search: "M10.5 4a6.5 6.5 0 1 1 0 13 6.5 6.5 0 0 1 0-13M15.5 15.5 20 20",
  folder: "M3.5 6.5h6l2 2.5h9v9.5h-17z",
  key: "M6 3.5h8l4 4v13H6zM14 3.5v4h4",
  leased: "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16M12 8v4.2l2.8 1.8",
  open: "M9 6l6 6-6 6",
  plus: "M12 5v14M5 12h14",
  copy: "M9 9h10v10H9zM5 15V5h10",
  close: "M6 6l12 12M18 6 6 18",
  back: "M15 6l-6 6 6 6",
  light:
    "M12 8a4 4 0 1 1 0 8 4 4 0 0 1 0-8M12 3v2M12 19v2M3 12h2M19 12h2M5.6 5.6 7 7M17 17l1.4 1.4M18.4 5.6 17 7M7 17l-1.4 1.4",
  dark: "M19 14.5A7.5 7.5 0 0 1 9.5 5 7.5 7.5 0 1 0 19 14.5z",
  auto: "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16M12 4v16M12 8l5-2M12 12h8M12 16l5 2",
  leave: "M14 4.5H5v15h9M10 12h10M16.5 8.5 20 12l-3.5 3.5",
} as const;

export type IconName = keyof typeof outlines;

/** A decorative icon, hidden from screen readers. */
export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={outlines[name]} />
    </svg>
  );
}
