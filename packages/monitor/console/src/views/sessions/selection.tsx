// Row selection, for exporting or deleting several sessions at once.
import type { Session } from '@aepkit/model/api';
import { useEffect, useState } from 'preact/hooks';

import { offlineReason } from '../../data/live.js';
import { preferences } from '../../data/preferences.js';
import { isPaired } from '../../data/source.js';
import { currentUrl } from '../../lib/route.js';
import { useAction } from '../../ui/action.js';
import { Button } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { getKeyName, useKeys } from '../../ui/keys.js';
import { DeleteDialog } from '../session/delete-dialog.js';
import { exportAsMarkdown } from '../session/export.js';

export type Selection = ReturnType<typeof useSelection>;

export function useSelection() {
  const [sessions, setSessions] = useState<readonly Session[]>([]);
  // Clear the selection when the filter changes, so that hidden rows can't be deleted by accident.
  const { search } = currentUrl.value;
  useEffect(() => setSessions([]), [search]);
  const has = ({ sessionId }: Session): boolean =>
    sessions.some((each) => each.sessionId === sessionId);

  /** With `siblings`, it also selects the rows between this one and the last one selected. */
  const toggle = (session: Session, siblings: readonly Session[] = []): void => {
    if (has(session)) {
      setSessions(sessions.filter((each) => each.sessionId !== session.sessionId));
      return;
    }
    const ends = [sessions.at(-1), session].map((end) =>
      siblings.findIndex((each) => each.sessionId === end?.sessionId),
    );
    const range = ends.includes(-1) ? [] : siblings.slice(Math.min(...ends), Math.max(...ends) + 1);
    const between = range.filter((each) => !has(each) && each.sessionId !== session.sessionId);
    setSessions([...sessions, ...between, session]);
  };
  const isEnabled = isPaired();
  const onKey = (event: KeyboardEvent, session: Session): void => {
    // Shift Enter is a click, so selecting also works with single keys turned off.
    if (getKeyName(event) === 'x' && preferences.value.keys && isEnabled) toggle(session);
  };
  return { sessions, isEnabled, has, toggle, onKey, clear: () => setSessions([]) };
}

export function SelectionBar({ selection: { sessions, clear } }: { selection: Selection }) {
  const [isDeleting, setDeleting] = useState(false);
  const { run, isBusy, alert } = useAction();
  useKeys({ Escape: clear });
  const disabledReason = offlineReason();
  return (
    <div class="page-bar wrap" role="toolbar" aria-label="Selection">
      <b role="status">{sessions.length} selected</b>
      <Button
        icon={icons.download}
        disabledReason={disabledReason}
        onClick={() => run(() => exportAsMarkdown(sessions))}
      >
        {isBusy ? 'Exporting…' : 'Export as Markdown'}
      </Button>
      <Button icon={icons.trash} disabledReason={disabledReason} onClick={() => setDeleting(true)}>
        Delete…
      </Button>
      {alert}
      <Button variant="ghost" class="end" onClick={clear}>
        Clear selection
      </Button>
      {isDeleting && (
        <DeleteDialog sessions={sessions} onClose={() => setDeleting(false)} onDeleted={clear} />
      )}
    </div>
  );
}
