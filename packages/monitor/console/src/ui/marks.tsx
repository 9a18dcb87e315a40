// Icons for states and agents. Each state has its own shape, so nothing relies on color alone.
import { findListState, LIST_STATE_NAMES } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import { ownString } from '@aepkit/utils';
import type { VNode } from 'preact';

import { classes } from '../lib/utils.js';
import AGENT_MARKS from './agent-marks.json' with { type: 'json' };

export const STATE_NAMES = {
  ...LIST_STATE_NAMES,
  paused: 'Paused',
  idle: 'Idle',
  ended: 'Ended',
} as const;
export type State = keyof typeof STATE_NAMES;

/** Returns the state to display for a session, which is `idle` or `ended` if it has no turns. */
export function getDisplayState(session: Session): State {
  const state = findListState(session) ?? (session.state === 'ended' ? 'ended' : 'idle');
  return state === 'working' && session.phase?.name === 'paused' ? 'paused' : state;
}

const STATE_TONES: Partial<Record<State, string>> = {
  'needs-you': 'ask',
  done: 'good',
  failed: 'bad',
  crashed: 'bad',
  limited: 'bad',
};

/** Returns the color class for a state's label. */
export function getTone(state: State): string | undefined {
  return STATE_TONES[state];
}

const RING = <circle cx="8" cy="8" r="6.5" />;
const DISC = <circle class="solid" cx="8" cy="8" r="7.25" />;
const DASHED = <circle cx="8" cy="8" r="6.5" stroke-dasharray="2.6 2.5" stroke-linecap="butt" />;
const SHAPES: Readonly<Record<State, readonly VNode[]>> = {
  'needs-you': [DISC, <path class="cutout" d="M8 4.6v4M8 11.3v.1" />],
  working: [RING, <path class="solid" d="M8 8V4a4 4 0 1 1-3.46 6z" />],
  paused: [RING, <path d="M6.4 5.8v4.4M9.6 5.8v4.4" />],
  done: [RING, <path d="M5.4 8.2l1.8 1.8 3.4-3.8" />],
  stopped: [RING, <rect class="solid" x="5.5" y="5.5" width="5" height="5" rx="1" />],
  failed: [DISC, <path class="cutout" d="M5.7 5.7l4.6 4.6M10.3 5.7l-4.6 4.6" />],
  crashed: [DISC, <path class="cutout solid" d="M9 3.2 4.8 8.8h2.7L7 12.8l4.2-5.6H8.5z" />],
  limited: [RING, <path d="M5.2 8h5.6" />],
  interrupted: [DASHED],
  idle: [RING],
  ended: [RING],
};

/** Pass `isDecorative` if the state's name is shown next to it. */
export function StateMark({ state, isDecorative }: { state: State; isDecorative?: boolean }) {
  return (
    <svg class="state" data-state={state} viewBox="0 0 16 16" role="img" aria-hidden={isDecorative}>
      {!isDecorative && <title>{STATE_NAMES[state]}</title>}
      {SHAPES[state]}
    </svg>
  );
}

/** Falls back to the agent's initial if it isn't in agent-marks.json. */
export function AgentMark({ agent, name }: { agent: string; name: string }) {
  const path = ownString(AGENT_MARKS, agent);
  return (
    <svg class="agent" viewBox="0 0 14 14" aria-hidden="true">
      {path === undefined ? (
        <text x="7" y="12">
          {/\p{L}|\d/u.exec(name)?.[0].toUpperCase()}
        </text>
      ) : (
        <path fill-rule="evenodd" d={path} />
      )}
    </svg>
  );
}

/** A decorative bar for a percentage that's also shown as text. */
export function Meter({ percent, class: className }: { percent: number; class?: string | false }) {
  return <span class={classes('meter', className)} style={{ '--value': `${percent}%` }} />;
}
