import type { Session } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import { isMidTurn } from '../../data/live.js';
import { api } from '../../data/source.js';
import { visible } from '../../lib/format.js';
import { sum } from '../../lib/utils.js';
import { useAction } from '../../ui/action.js';
import { announce } from '../../ui/announce.js';
import { Button } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';

interface DeleteDialogProps {
  readonly sessions: readonly Session[];
  readonly onClose: () => void;
  readonly onDeleted: () => void;
}

export function DeleteDialog({ sessions, onClose, onDeleted }: DeleteDialogProps) {
  const { run, isBusy, alert } = useAction();
  const [singleSession] = sessions.length === 1 ? sessions : [];
  const label = singleSession
    ? `“${visible(singleSession.name)}”`
    : formatCount(sessions.length, 'session');
  const turns = sum(sessions.map((session) => session.turns));
  const remove = async (): Promise<void> => {
    const sessionIds = sessions.map(({ sessionId }) => sessionId);
    await api.call('POST /api/delete', { body: { sessionIds } });
    announce(`Deleted ${label}`);
    onDeleted();
  };

  const confirm = (
    <Button variant="primary" onClick={() => run(remove)}>
      {isBusy ? 'Deleting…' : 'Delete'}
    </Button>
  );
  return (
    <Dialog title={`Delete ${label}`} actions={confirm} onClose={onClose}>
      <p>
        This permanently deletes {formatCount(turns, 'turn')} from aepkit, including text, tool
        calls and costs. Your files and the agent’s own transcripts aren’t touched.
      </p>
      {sessions.some(isMidTurn) && (
        <p class="dim">A running agent keeps going, and aepkit records what it does next.</p>
      )}
      {alert}
    </Dialog>
  );
}
