import type { Parent } from "./basics";

/** A column of elements of the class `item`, which arrow keys walk. One of them should be a stop of the Tab key. */
export function Items({ label, children }: Parent & { label: string }) {
  return (
    <div
      class="items"
      role="toolbar"
      aria-orientation="vertical"
      aria-label={label}
      onKeyDown={(event) => {
        const items = [...event.currentTarget.querySelectorAll<HTMLElement>(".item")];
        const place = items.indexOf(event.target as HTMLElement);
        const next = items[{ ArrowDown: place + 1, ArrowUp: place - 1, Home: 0, End: items.length - 1 }[event.key] ?? -1];
        if (next) event.preventDefault();
        next?.focus();
      }}
    >
      {children}
    </div>
  );
}
