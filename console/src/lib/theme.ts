import { computed, effect, signal } from "@preact/signals";

const media = matchMedia("(prefers-color-scheme: dark)");
const systemIsDark = signal(media.matches);
media.addEventListener("change", () => {
  systemIsDark.value = media.matches;
});
const chosen = signal(localStorage.getItem("theme"));

export const isDark = computed(() => (chosen.value ? chosen.value === "dark" : systemIsDark.value));
effect(() => {
  document.documentElement.dataset.theme = isDark.value ? "dark" : "light";
});

/** Switching to what the system has follows the system again. */
export function switchTheme() {
  const next = isDark.value ? "light" : "dark";
  chosen.value = isDark.value === systemIsDark.value ? next : "";
  localStorage.setItem("theme", chosen.value);
}

/** A colour of the style sheet, for canvases and exported pictures. */
export const colour = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
