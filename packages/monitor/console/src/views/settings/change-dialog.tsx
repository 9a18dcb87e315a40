// Shows exactly how a file would change, before anything is written.
import type { Line } from '@aepkit/model/preview/lines';
import type { ComponentChildren } from 'preact';

import { offlineReason } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { withTilde } from '../../lib/format.js';
import { useAction } from '../../ui/action.js';
import { Button } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import { Diff, FilePath } from '../../ui/diff.js';
import { Await } from '../../ui/states.js';

const LINE_TYPES = new Map<string, Line['type']>([
  ['+', 'added'],
  ['-', 'removed'],
  ['@', 'hunk'],
]);

export interface FileChange {
  readonly file: string;
  /** A unified diff. */
  readonly diff: string;
}

export function FileChangeView({ file, diff }: FileChange) {
  // Strip the file header and the first hunk header.
  const body = diff.trimEnd().replace(/^[^]*?^@@.*\n/m, '');
  const lines = body.split('\n').filter((line) => !line.startsWith('\\'));
  const toLine = (line: string): Line => {
    const type = LINE_TYPES.get(line.charAt(0)) ?? 'same';
    return { type, text: type === 'hunk' ? '…' : line.slice(1) };
  };
  return (
    <div class="file" tabIndex={0}>
      <header>
        <FilePath path={withTilde(file)} />
      </header>
      {body === '' ? <p>Nothing changes.</p> : <Diff lines={lines.map(toLine)} path={file} />}
    </div>
  );
}

interface ChangeDialogProps {
  readonly title: string;
  /** The label of the button that makes the change. */
  readonly action: string;
  readonly preview: () => Promise<FileChange>;
  readonly apply: () => Promise<unknown>;
  readonly onClose: (isApplied: boolean) => void;
  /** Extra controls to show above the diff. */
  readonly extra?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function ChangeDialog(props: ChangeDialogProps) {
  const { title, action, preview, apply, onClose, extra, children } = props;
  const change = useResource(title, preview);
  const { run, alert } = useAction();
  const confirm = (
    <>
      {alert}
      <Button
        variant="primary"
        disabled={!change.data}
        disabledReason={offlineReason()}
        onClick={() => run(() => apply().then(() => onClose(true)))}
      >
        {action}
      </Button>
    </>
  );
  return (
    <Dialog title={title} actions={confirm} onClose={() => onClose(false)}>
      <p>{children}</p>
      {extra}
      <Await what="the change" loaded={change}>
        {(data) => <FileChangeView {...data} />}
      </Await>
    </Dialog>
  );
}
