import { useEffect, useState } from "preact/hooks";

export const themes = ["auto", "light", "dark"] as const;
export type Theme = (typeof themes)[number];

const stored = "quorate-theme";

function kept(): Theme {
  return themes.find((theme) => theme === localStorage.getItem(stored)) ?? "auto";
}

/** The theme selected in this browser, and its setter. */
export function useTheme(): [theme: Theme, choose: (theme: Theme) => void] {
  const [theme, setTheme] = useState(kept);
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
    localStorage.setItem(stored, theme);
  }, [theme]);
  return [theme, setTheme];
}
