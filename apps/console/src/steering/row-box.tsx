import { useState } from 'preact/hooks';

import type { RowBoxProps } from '../floating-box.js';
import { visible } from '../format.js';
import { PauseButton } from './buttons.js';
import { describeStop, useSteering, waitsForCall } from './use-steering.js';

/** The question, and the classes of the buttons. The primary one is the one that opened the box. */
const WHILE_WORKING = { verb: 'Stop', stopClass: 'btn primary', pauseClass: 'btn' };
const WHILE_PAUSED = { verb: 'Resume or stop', stopClass: 'btn', pauseClass: 'btn primary' };

/** The box of a row that asks whether to stop or resume a turn. The focus starts on Cancel. */
export function RowBox({ session, onClose }: RowBoxProps) {
  const steering = useSteering(session);
  const { abilities, openTurn, disabledReason, send, alert } = steering;
  // The box stays open if the next turn starts, but is not about that one.
  const [turn] = useState(openTurn);
  const isOpen = turn !== undefined && turn === openTurn;
  const canStop = isOpen && abilities !== undefined && abilities.stop !== null;

  const isPaused = session.phase?.name === 'paused';
  const { verb, stopClass, pauseClass } = isPaused ? WHILE_PAUSED : WHILE_WORKING;
  const question = `${verb} this turn of ${visible(session.name)}?`;

  let explanation = abilities?.stop === null ? 'Only its terminal can stop this session.' : '';
  if (canStop) explanation = describeStop(session, abilities);
  if (!isOpen) explanation = 'This turn has ended.';
  return (
    <div class="stack">
      <p>
        <b>{question}</b> {explanation}
      </p>
      <div class="wrap">
        <button
          class={stopClass}
          disabled={!canStop || disabledReason !== undefined}
          title={disabledReason}
          onClick={() => canStop && send('stop', turn, onClose)}
        >
          {canStop && waitsForCall(session, abilities) ? 'Stop after this call' : 'Stop'}
        </button>
        {isOpen && (
          <PauseButton
            session={session}
            steering={steering}
            className={pauseClass}
            onSent={onClose}
          />
        )}
        <button class="btn" ref={focus} onClick={onClose}>
          Cancel
        </button>
      </div>
      {alert}
    </div>
  );
}

function focus(button: HTMLButtonElement | null): void {
  button?.focus();
}
