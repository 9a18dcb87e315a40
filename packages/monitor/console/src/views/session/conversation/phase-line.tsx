import { GUARDRAIL_SUBJECT } from '@aepkit/model/activity';
import type { Abilities, Session } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';

import { now } from '../../../data/live.js';
import { formatDuration, visible } from '../../../lib/format.js';
import { describeLeftover, isOverdue, useSteering } from '../../../steering/use-steering.js';
import { Button } from '../../../ui/button.js';
import { StateMark } from '../../../ui/marks.js';

/** Shows that a turn is still running, since a model can think for minutes without any output. */
export function WorkingLine({ session: { turn, since } }: { session: Session }) {
  return (
    <p class="aside inline">
      <StateMark state="working" isDecorative />
      Working
      <time class="end small">{formatDuration(now.value - (turn?.startedAt ?? since))}</time>
    </p>
  );
}

/** Warns that the command of a stopped turn may still be running. */
export function LeftoverLine({ session }: { session: Session }) {
  const { state, turn, lastCommand } = session;
  if (state === 'ended' || turn?.outcome !== 'cancelled') return null;
  const wasRunning = lastCommand?.turn === turn.number && lastCommand.outcome === 'unfinished';
  const text = describeLeftover(session);
  if (!wasRunning || text === undefined) return null;
  return (
    <p class="aside" role="status">
      <span class="ask">{text}</span>
    </p>
  );
}

/** The status line for a turn that's stopping, pausing or paused. */
export function PhaseLine({ session }: { session: Session }) {
  const { abilities, openTurn, disabledReason, send, alert } = useSteering(session);
  const { phase, state } = session;
  // A guardrail's card says why the agent is paused.
  if (phase === undefined || session.asks?.tool === GUARDRAIL_SUBJECT) return null;

  const canResume = abilities?.pause && state === 'working' && phase.name !== 'cancelling';
  return (
    <div class="aside wrap">
      <StateMark state={phase.name === 'paused' ? 'paused' : 'working'} isDecorative />
      <span class="cut" role="status">
        {describePhase(session, abilities)}
      </span>
      {canResume && openTurn !== undefined && (
        <Button disabledReason={disabledReason} onClick={() => send('resume', openTurn)}>
          Resume
        </Button>
      )}
      <time class="end small">{formatDuration(now.value - phase.since)}</time>
      {alert}
    </div>
  );
}

function describePhase(session: Session, abilities: Abilities | undefined): ComponentChildren {
  const { phase, doing } = session;
  if (phase?.name === 'paused') return 'Paused before its next tool call';
  if (phase?.name === 'pausing') return 'Pauses before its next tool call';
  if (isOverdue(session, abilities)) {
    return <span class="bad">The stop wasn’t confirmed. Check the terminal.</span>;
  }
  if (abilities?.stop !== 'after-call') return 'Stopping…';
  if (session.state === 'asks-you') return 'To let it stop, answer its request first';
  if (doing === null) return 'Stops before its next tool call';
  return (
    <>
      Stops when <code>{visible(doing.text ?? doing.tool)}</code> finishes
    </>
  );
}
