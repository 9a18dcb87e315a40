import { integer } from '@aepkit/config';
import type { PluginValues } from '@aepkit/plugin';

const RULE = { default: 0, max: 1_000_000, live: true, editable: true } as const;

export const guardrailSettings = {
  'guardrail-failures': integer({
    ...RULE,
    unit: 'times',
    help: 'Pauses an agent for your decision when the same tool call has failed this many times in a turn, without succeeding in between. 0 turns this off.',
  }),
  'guardrail-turn-usd': integer({
    ...RULE,
    unit: 'US dollars',
    help: 'Pauses an agent for your decision when its turn has cost this much, at API prices. 0 turns this off.',
  }),
  'guardrail-day-usd': integer({
    ...RULE,
    unit: 'US dollars',
    help: 'Pauses every working agent for your decision when all your agents together have cost this much since midnight, at API prices. 0 turns this off.',
  }),
};

export type GuardrailValues = PluginValues<typeof guardrailSettings>;
