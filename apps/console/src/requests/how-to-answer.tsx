import type { GuardrailReason } from '@aepkit/activity';
import type { ComponentChildren } from 'preact';

import { agents, connection, type Question, settled } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { readItems } from './fields.js';
import { mayDecide } from './use-preview.js';

interface HowToAnswerProps {
  readonly question: Question;
  readonly reason: GuardrailReason | undefined;
}

/** Says where else a request can be answered, or why it can't be answered here. */
export function HowToAnswer({ question, reason }: HowToAnswerProps) {
  const words = describe(question, reason);
  if (words !== undefined) return <p class="how">{words}</p>;
  // Only the agents that aepkit knows also ask in a terminal.
  if (!agents.value.has(question.agent)) return null;
  return (
    <p class="how not-phone">
      {question.expiresAt === null
        ? 'You can also answer in the terminal'
        : 'If you don’t answer here, the terminal asks next'}
    </p>
  );
}

function describe(question: Question, reason: GuardrailReason | undefined): ComponentChildren {
  if (!isPaired()) return 'This browser is view-only';
  if (!connection.value.live) return 'Reconnect to answer';
  if (reason !== undefined) {
    const canStop = readItems(question.question?.options).some(({ id }) => id === 'stop');
    return `If nobody answers in time, ${canStop ? 'the agent stops' : 'the call is denied'}`;
  }
  if (mayDecide(question)) return undefined;
  if (!couldHold(question)) return 'Answer this in the terminal';
  return (
    <>
      Answer this in the terminal. To answer here next time,{' '}
      <a class="address" href="settings">
        turn on “Approve from here”
      </a>
    </>
  );
}

/** Whether the agent has a setting that would let aepkit answer, and that setting seems off. */
function couldHold({ agent, kind }: Question): boolean {
  const isOn = settled.value.some((each) => each.agent === agent && each.respondVia === 'control');
  return kind === 'permission' && agents.value.get(agent)?.needsHold === true && !isOn;
}
