// The step that shows the size of the history, and limits it.
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { closeDialog, Dialog } from '../controls.js';
import { useAction, useLoad } from '../load.js';
import { Field } from './fields.js';
import { Step } from './steps.js';
import { useSetting } from './values.js';

/** The unit of the setting `keep-mb`. */
const MB = 1024 ** 2;

/** Asks how long, and how much, to keep. */
export function Retention() {
  const [deleted, setDeleted] = useState<{ readonly sessions: number }>();
  const { data } = useLoad('GET /api/storage', {}, { revision: deleted });
  const { run, alert } = useAction();
  const limits = [useSetting('keep-days'), useSetting('keep-mb')];
  const hasLimit = limits.some((limit) => Boolean(limit?.value));
  const confirm = (
    <button
      class="btn primary"
      onClick={(event) => {
        closeDialog(event);
        run(async () => setDeleted(await api.call('POST /api/prune')));
      }}
    >
      Delete
    </button>
  );
  return (
    <Step
      id="history"
      title="Size of the history"
      text="Sessions beyond a limit are deleted for good, once an hour. Pinned sessions stay."
    >
      {data !== undefined && (
        <p class="wrap apart">
          <b class="large">{Math.ceil(data.bytes / MB).toLocaleString('en')} MB</b>
          <span class="quiet">in {formatCount(data.sessions, 'session')}</span>
        </p>
      )}
      <Field setting="keep-days" label="Keep a session for" placeholder="all" />
      <Field setting="keep-mb" label="Keep at most" placeholder="all" />
      {hasLimit && (
        <div class="wrap">
          <Dialog
            label="Apply the limits now"
            className="btn small"
            title="Delete old sessions?"
            confirm={confirm}
          >
            <p>All sessions beyond your limits are deleted. You cannot undo that.</p>
          </Dialog>
          <span class="note" role="status">
            {deleted && `Deleted ${formatCount(deleted.sessions, 'session')}.`}
          </span>
        </div>
      )}
      {alert}
    </Step>
  );
}
