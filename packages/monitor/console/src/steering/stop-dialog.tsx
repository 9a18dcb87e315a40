import type { Session } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { visible } from '../lib/format.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { describeStop, useSteering, waitsForCall } from './use-steering.js';

/** Confirms a stop from a row, a shortcut or a phone, where it's easy to trigger by accident. */
export function StopDialog({ session, onClose }: { session: Session; onClose: () => void }) {
  const { abilities, openTurn, disabledReason, send, alert } = useSteering(session);
  // Pin the turn, so that a dialog left open can't stop the next one.
  const [turn] = useState(openTurn);
  const isOpen = turn !== undefined && turn === openTurn;
  const canStop = isOpen && abilities !== undefined && abilities.stop !== null;
  const isPaused = session.phase?.name === 'paused';

  const explain = (): string => {
    if (!isOpen) return 'This turn has already ended.';
    if (abilities === undefined) return '';
    if (abilities.stop === null) return 'This session can only be stopped in its terminal.';
    return describeStop(session, abilities);
  };

  const actions = (
    <>
      {isOpen && isPaused && (
        <Button disabledReason={disabledReason} onClick={() => send('resume', turn, onClose)}>
          Resume
        </Button>
      )}
      <Button
        variant={isPaused ? 'secondary' : 'primary'}
        disabled={!canStop}
        disabledReason={disabledReason}
        onClick={() => canStop && send('stop', turn, onClose)}
      >
        {canStop && waitsForCall(session, abilities) ? 'Stop after this call' : 'Stop'}
      </Button>
    </>
  );
  const title = `${isPaused ? 'Resume or stop' : 'Stop'} “${visible(session.name)}”`;
  return (
    <Dialog title={title} actions={actions} onClose={onClose}>
      <p>{explain()}</p>
      {alert}
    </Dialog>
  );
}
