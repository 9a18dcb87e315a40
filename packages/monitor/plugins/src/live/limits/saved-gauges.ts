import { standardSchema } from '@aepkit/model/api/server';
import type { StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

import type { GaugeState } from './gauge-store.js';

const LIMIT = { windowMs: Type.Number(), usedPercent: Type.Number(), resetsAt: Type.Number() };

const AGENT = Type.Object({
  agent: Type.String(),
  updatedAt: Type.Number(),
  limits: Type.Array(Type.Object({ ...LIMIT, warnedPercent: Type.Number() })),
});

const GAUGES = Type.Object({
  time: Type.Optional(Type.Number()),
  limits: Type.Array(Type.Object(LIMIT)),
  contextPercent: Type.Optional(Type.Number()),
});

/** The figures and warnings that survive a restart. They contain only numbers and ids. */
export const SAVED_GAUGES: StateDefinition<GaugeState> = {
  name: 'limits',
  schema: standardSchema(
    Type.Object({
      agents: Type.Array(AGENT),
      sessions: Type.Array(
        Type.Object({ agent: Type.String(), session: Type.String(), gauges: GAUGES }),
      ),
    }),
  ),
  ifLost: 'Usage limits will reappear the next time an agent reports them.',
};
