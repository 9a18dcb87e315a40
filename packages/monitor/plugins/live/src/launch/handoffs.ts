// The links between a session and those that continue it in another agent.
import { randomUUID } from 'node:crypto';

import { type Data, standardSchema } from '@aepkit/api/server';
import type { State, StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

import { type SessionName, toSessionKey } from '../session/session-name.js';

const MAX_ENTRIES = 4000;

/** Each end of a link has its own entry, so deleting a session leaves no trace of it. */
const SAVED = Type.Object({
  sessions: Type.Array(
    Type.Object({
      agent: Type.String(),
      session: Type.String(),
      link: Type.String(),
      end: Type.Enum(['from', 'to']),
    }),
  ),
});
type Handoffs = State<Data<typeof SAVED>>;

export const HANDOFFS: StateDefinition<Data<typeof SAVED>> = {
  name: 'launch-handoffs',
  schema: standardSchema(SAVED),
  ifLost: 'Sessions no longer link to those that continued them.',
};

export function addHandoff(state: Handoffs, from: SessionName, to: SessionName): Promise<void> {
  const link = randomUUID();
  const sessions = [
    ...(state.value?.sessions ?? []),
    { agent: from.agent, session: from.session, link, end: 'from' as const },
    { agent: to.agent, session: to.session, link, end: 'to' as const },
  ];
  return state.save({ sessions: sessions.slice(-MAX_ENTRIES) });
}

/** Returns the sessions at the given `end` of the links that have `name` at their other end. */
export function findLinked(state: Handoffs, name: SessionName, end: 'from' | 'to'): SessionName[] {
  const entries = state.value?.sessions ?? [];
  const own = entries.filter(
    (each) => each.end !== end && toSessionKey(each) === toSessionKey(name),
  );
  return entries.filter((each) => each.end === end && own.some(({ link }) => link === each.link));
}
