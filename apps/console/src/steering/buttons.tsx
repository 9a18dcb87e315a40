// The buttons that stop and pause a session.
import type { Session } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { closeDialog, Overlay } from '../controls.js';
import { visible } from '../format.js';
import { describeStop, isOverdue, type Steering, waitsForCall } from './use-steering.js';

/** In this layout, a thumb can hit Stop by mistake. */
const PHONE = '(width < 760px)';

interface ButtonProps {
  readonly session: Session;
  readonly steering: Steering;
}

/** Stop in the title. It takes one click, except on a phone. Absent if it cannot work. */
export function StopButton({ session, steering }: ButtonProps) {
  const { abilities, openTurn, disabledReason, send } = steering;
  /** The turn that the dialog asks about. */
  const [asked, setAsked] = useState<number>();
  if (abilities === undefined || abilities.stop === null) return null;

  const isStopping = session.phase?.name === 'cancelling' && !isOverdue(session, abilities);
  const later = waitsForCall(session, abilities) ? ' after this call' : '';
  const onClick = (): void => {
    if (openTurn === undefined || isStopping) return;
    if (matchMedia(PHONE).matches) setAsked(openTurn);
    else send('stop', openTurn);
  };
  const confirm = (turn: number) => (
    <button
      class="btn primary"
      onClick={(click) => {
        send('stop', turn);
        closeDialog(click);
      }}
    >
      Stop{later}
    </button>
  );
  return (
    <>
      <button
        class="btn"
        aria-live="polite"
        aria-disabled={isStopping}
        disabled={disabledReason !== undefined}
        title={disabledReason}
        onClick={onClick}
      >
        {isStopping ? (
          'Stopping'
        ) : (
          <span>
            Stop<span class="desktop">{later}</span>
          </span>
        )}
      </button>
      {asked !== undefined && (
        <Overlay
          title={`Stop this turn of ${visible(session.name)}?`}
          confirm={confirm(asked)}
          onClose={() => setAsked(undefined)}
        >
          <p>{describeStop(session, abilities)}</p>
        </Overlay>
      )}
    </>
  );
}

/** Pause, or Resume during a pause. Absent if it cannot work now. */
export function PauseButton(props: ButtonProps & { className?: string; onSent?: () => void }) {
  const { session, steering, className = 'text-btn', onSent } = props;
  const { abilities, openTurn, disabledReason, send } = steering;
  const phase = session.phase?.name;
  if (abilities?.pause !== true || openTurn === undefined || phase === 'cancelling') return null;
  const onClick = ({ detail }: MouseEvent): void => {
    // The second half of a double click would undo the first.
    if (detail <= 1) send(phase === undefined ? 'pause' : 'resume', openTurn, onSent);
  };
  return (
    <button
      class={className}
      disabled={disabledReason !== undefined}
      title={disabledReason}
      onClick={onClick}
    >
      {phase === undefined ? 'Pause' : 'Resume'}
    </button>
  );
}
