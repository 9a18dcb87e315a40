import type { Session } from '@aepkit/model/api';

import { agentName, isMidTurn, offlineReason } from '../data/live.js';
import { api } from '../data/source.js';
import { visible } from '../lib/format.js';
import { useAction } from '../ui/action.js';
import { announce } from '../ui/announce.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';

export function EndDialog({ session, onClose }: { session: Session; onClose: () => void }) {
  const { sessionId, agent, name } = session;
  const { run, isBusy, alert } = useAction();
  const end = async (): Promise<void> => {
    await api.call('POST /api/sessions/{sessionId}/end', { sessionId });
    onClose();
    announce('Session ended');
  };
  const confirm = (
    <Button variant="primary" disabledReason={offlineReason()} onClick={() => run(end)}>
      {isBusy ? 'Ending…' : 'End session'}
    </Button>
  );
  return (
    <Dialog title={`End “${visible(name)}”`} actions={confirm} onClose={onClose}>
      <p>
        This {isMidTurn(session) && 'stops the current turn and '}quits {agentName(agent)}. Changed
        files stay as they are, and you can resume the session later.
      </p>
      {alert}
    </Dialog>
  );
}
