import { withoutReordering } from "../lib/format";
import { useAction } from "../lib/hooks";
import { Form, type Parent, Progress } from "./basics";
import { Buttons, Dialog } from "./dialog";

interface Props extends Parent {
  title: string;
  /** It is empty while the form is incomplete or changes nothing. */
  statements: string[];
  /** This is shown instead of `statements` where they contain a password. */
  shown?: string[];
  verb: string;
  /** The announcement after the commit. */
  done: string;
  onDone?(): void;
  onClose(): void;
}

/** A dialog whose fields make SQL. It shows the statements, and runs them in one transaction. */
export function SqlForm({ title, statements, shown = statements, verb, done, onDone, onClose, children }: Props) {
  const action = useAction();
  const isReady = statements.length > 0 && !action.isBusy;
  const submit = () =>
    action.run(async (session) => {
      await session.transact(statements);
      onClose();
      onDone?.();
      return done;
    });
  function cancel() {
    action.cancel();
    onClose();
  }
  return (
    <Dialog title={title} onClose={cancel}>
      <Form onSubmit={() => isReady && submit()}>
        {children}
        {shown.length > 0 && <pre>{withoutReordering(shown.join(";\n"))};</pre>}
        <Progress of={action} />
        <Buttons onCancel={cancel}>
          <button type="submit" class="primary" disabled={!isReady}>
            {verb}
          </button>
        </Buttons>
      </Form>
    </Dialog>
  );
}
