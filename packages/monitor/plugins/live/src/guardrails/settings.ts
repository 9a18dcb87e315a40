import { integer } from '@aepkit/config';
import type { PluginValues } from '@aepkit/plugin';

const RULE = { default: 0, max: 1_000_000, live: true, editable: true } as const;

/** Settings of the plugin. */
export const guardrailSettings = {
  'guardrail-failures': integer({
    ...RULE,
    unit: 'times',
    help: 'Pauses an agent and asks you when the same call has failed this often in a turn, without passing in between. 0 turns this off.',
  }),
  'guardrail-turn-usd': integer({
    ...RULE,
    unit: 'US dollars',
    help: 'Pauses an agent and asks you when its turn has cost this much, at list prices. 0 turns this off.',
  }),
  'guardrail-day-usd': integer({
    ...RULE,
    unit: 'US dollars',
    help: 'Pauses each agent that works and asks you when all your agents have cost this much since midnight, at list prices. 0 turns this off.',
  }),
};

/** Values of {@link guardrailSettings}. */
export type GuardrailValues = PluginValues<typeof guardrailSettings>;

/** Returns whether any rule is set. */
export function isOn(values: GuardrailValues): boolean {
  return (
    values['guardrail-failures'] + values['guardrail-turn-usd'] + values['guardrail-day-usd'] > 0
  );
}
