import type { Session } from '@aepkit/api';

import { Dialog } from '../ui/dialog.js';
import { visible } from '../ui/format.js';
import { toPlainLine } from '../ui/text.js';
import { ReplyBox } from './reply-box.js';

/** The agent's last words and the reply box, for a quick reply from a row. */
export function ReplyDialog({ session, onClose }: { session: Session; onClose: () => void }) {
  const words = session.turn?.error ?? session.turn?.answer ?? null;
  return (
    <Dialog title={visible(session.name)} onClose={onClose}>
      {words !== null && <p>{toPlainLine(words)}</p>}
      <ReplyBox session={session} takesFocus onArrival={onClose} />
    </Dialog>
  );
}
