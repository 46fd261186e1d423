// The page is named behind the #. Any web page can link there, so a route never holds SQL and never starts an action.
import { signal } from "@preact/signals";

function current() {
  const [page, query] = location.hash.slice(2).split("?");
  return { page: page || "overview", query: new URLSearchParams(query) };
}

export const route = signal(current());
addEventListener("hashchange", () => {
  route.value = current();
});

export const link = (page: string, query?: Record<string, string>) => `#/${page}${query ? `?${new URLSearchParams(query)}` : ""}`;

export function go(page: string, query?: Record<string, string>) {
  location.hash = link(page, query);
}
