import type { Session } from '@aepkit/model/api';

import { visible } from '../lib/format.js';
import { Dialog } from '../ui/dialog.js';
import { toPlainLine } from '../ui/text.js';
import { ReplyBox } from './reply-box.js';

/** Shows the agent's last message above the reply box, for replying without opening the session. */
export function ReplyDialog({ session, onClose }: { session: Session; onClose: () => void }) {
  const message = session.turn?.error ?? session.turn?.answer ?? null;
  return (
    <Dialog title={visible(session.name)} onClose={onClose}>
      {message !== null && <p>{toPlainLine(message)}</p>}
      <ReplyBox session={session} takesFocus onArrival={onClose} />
    </Dialog>
  );
}
