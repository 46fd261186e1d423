import type { ComponentChildren, ComponentType } from "preact";
import { useEffect, useId, useState } from "preact/hooks";
import { ServerError } from "../lib/api";
import type { Action, Loaded } from "../lib/hooks";

export interface Parent {
  children?: ComponentChildren;
}

export function Card({ title, tools, children }: Parent & { title: string; tools?: ComponentChildren }) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {tools}
      </header>
      {children}
    </section>
  );
}

export const Empty = ({ children }: Parent) => <p class="empty">{children}</p>;

export type Tone = "good" | "warn" | "bad" | "accent";
export const Badge = ({ tone, children }: Parent & { tone?: Tone }) => <span class={`badge ${tone ?? ""}`}>{children}</span>;

export function Figures({ of }: { of: Record<string, string> }) {
  return (
    <dl class="figures">
      {Object.entries(of).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A share between 0 and 1, beside the figure that says the same. */
export const Bar = ({ share }: { share: number }) => (
  <span class="bar">
    <span style={{ width: `${Math.min(1, share || 0) * 100}%` }} />
  </span>
);

export function Problem({ error }: { error: unknown }) {
  if (!error) return null;
  const fields = error instanceof ServerError ? error.fields : undefined;
  return (
    <div class="note bad" role="alert">
      <p>
        <strong>{error instanceof Error ? error.message : String(error)}</strong> <code>{fields?.sqlstate}</code>
      </p>
      {[fields?.detail, fields?.context, fields?.hint].map((text) => text && <p key={text}>{text}</p>)}
    </div>
  );
}

/** Stands in for rows that have not come. */
export const Pending = ({ of }: { of: Loaded<unknown> }) =>
  of.error ? <Problem error={of.error} /> : <p class="empty loading">Loading…</p>;

export function Progress({ of }: { of: Action }) {
  if (!of.isBusy) return <Problem error={of.error} />;
  return (
    <p class="note row loading" role="status">
      Working…{" "}
      <button type="button" onClick={of.cancel}>
        Stop
      </button>
    </p>
  );
}

export function Search({ label, value, onChange }: { label: string; value: string; onChange(value: string): void }) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

/** A text field with its label above it. */
export function Text(props: {
  label: string;
  value: string;
  onChange(value: string): void;
  placeholder?: string;
  required?: boolean;
  list?: string;
  type?: "password" | "number" | "date";
}) {
  const { label, onChange, type, ...attributes } = props;
  return (
    <label class="grow">
      {label}
      <input
        {...attributes}
        type={type as "text"}
        autocomplete={type === "password" ? "new-password" : "off"}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  );
}

/** A button in a row of a list. `of` completes its name for those who do not see the row. */
export function RowButton({ text, of, onClick }: { text: string; of: string; onClick(): void }) {
  return (
    <button type="button" class="small" aria-label={`${text} ${of}`} onClick={onClick}>
      {text}
    </button>
  );
}

export function Check({ label, value, onChange }: { label: string; value: boolean; onChange(value: boolean): void }) {
  return (
    <label class="row">
      <input type="checkbox" checked={value} onChange={() => onChange(!value)} />
      {label}
    </label>
  );
}

export function Choice(props: {
  label: string;
  value: string;
  options: [value: string, text: string][];
  onChange(value: string): void;
}) {
  return (
    <select
      aria-label={props.label}
      title={props.label}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value)}
    >
      {props.options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

/** A `Choice` with its label above it. */
export const LabeledChoice = (props: Parameters<typeof Choice>[0]) => (
  <div class="labeled grow">
    <span aria-hidden="true">{props.label}</span>
    <Choice {...props} />
  </div>
);

/** `onSubmit` gets a function that gives the text of a field by its name. */
export function Form(props: Parent & { class?: string; onSubmit(field: (name: string) => string): void }) {
  return (
    <form
      class={props.class ?? "stack"}
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        props.onSubmit((name) => String(fields.get(name) ?? ""));
      }}
    >
      {props.children}
    </form>
  );
}

export function Tabs({
  names,
  current,
  onChange,
  tools,
  children,
}: Parent & { names: string[]; current: string; onChange(name: string): void; tools?: ComponentChildren }) {
  const id = useId();
  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowRight: 1, ArrowLeft: names.length - 1 }[event.key];
    if (!step) return;
    const next = document.getElementById(`${id}-${(names.indexOf(current) + step) % names.length}`);
    next?.focus();
    next?.click();
  }
  return (
    <>
      <div class="tabs">
        <div role="tablist" onKeyDown={onKeyDown}>
          {names.map((name, i) => (
            <button
              key={name}
              id={`${id}-${i}`}
              type="button"
              role="tab"
              aria-selected={name === current}
              tabIndex={name === current ? 0 : -1}
              onClick={() => onChange(name)}
            >
              {name}
            </button>
          ))}
        </div>
        {tools}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a panel scrolls, also by keyboard */}
      <div role="tabpanel" aria-label={current} tabIndex={0}>
        {children}
      </div>
    </>
  );
}

/** A component whose code is fetched when it is first shown. */
export function lazy(load: () => Promise<{ default: ComponentType }>): ComponentType {
  let Component: ComponentType | undefined;
  return function Lazy() {
    const [state, setState] = useState<Loaded<never>>({});
    useEffect(() => {
      load().then(
        (module) => {
          Component = module.default;
          setState({});
        },
        (error) => setState({ error }),
      );
    }, []);
    return Component ? <Component /> : <Pending of={state} />;
  };
}
