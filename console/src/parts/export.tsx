import { useState } from "preact/hooks";
import type { Cell, Column } from "../lib/api";
import { exportStream, type Format } from "../lib/export";
import { plural } from "../lib/format";
import { announcement } from "../lib/hooks";
import { type Parent, Problem } from "./basics";
import { Buttons, Dialog } from "./dialog";

interface Props extends Parent {
  title: string;
  /** The name of the file, without an extension. */
  name: string;
  format: Format;
  verb: string;
  read(onRows: (columns: Column[], rows: Cell[][]) => void): Promise<void>;
  onStop(): void;
  onClose(): void;
}

/** A dialog that streams all rows of a query into a file, and shows how far it is. */
export function ExportAll({ title, name, format, verb, read, onStop, onClose, children }: Props) {
  const [state, setState] = useState<{ written?: number; error?: unknown }>({});
  const isBusy = state.written !== undefined;
  async function start() {
    setState({ written: 0 });
    try {
      const rows = await exportStream(name, format, read, (written) => setState({ written }));
      announcement.value = `${plural(rows, "row")} exported.`;
      onClose();
    } catch (error) {
      setState({ error });
    }
  }
  function cancel() {
    if (isBusy) onStop();
    onClose();
  }
  return (
    <Dialog title={title} onClose={cancel}>
      {children}
      {isBusy && <p class="note loading">Exporting… {plural(state.written ?? 0, "row")} so far.</p>}
      <Problem error={state.error} />
      <Buttons onCancel={cancel}>
        <button type="button" class="primary" disabled={isBusy} onClick={start}>
          {verb}
        </button>
      </Buttons>
    </Dialog>
  );
}
