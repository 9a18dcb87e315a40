// The question of the brake. Its payload has names and numbers only, so every capture level keeps
// it. The page and notifications make their words from it.
import type { JsonValue } from '@aepkit/envelope';

import { numberAt, stringAt } from './activity.js';
import { formatCost } from './words.js';

/** The `subject` of a request of the brake, and the member of its payload with the reason. */
export const BRAKE = 'brake';

/** Labels of its options, by id. `deny-call` replaces `stop` if the agent cannot be stopped. */
export const BRAKE_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['go-on', 'Go on'],
  ['stop', 'Stop'],
  ['deny-call', 'Deny this call'],
]);

/** Why the brake has paused an agent. After "Go on", it asks again at `next`. */
export type BrakeReason = Readonly<
  | { rule: 'failures'; tool: string; times: number; next: number }
  | { rule: 'turn-cost' | 'day-cost'; usd: number; next: number }
>;

/** Returns the reason in the payload of a request. Undefined if the brake did not ask it. */
export function readBrakeReason(payload: unknown): BrakeReason | undefined {
  const data = payload as JsonValue;
  const rule = stringAt(data, BRAKE, 'rule');
  const count = (name: string): number => numberAt(data, BRAKE, name) ?? 0;
  const next = count('next');
  if (rule === 'turn-cost' || rule === 'day-cost') return { rule, usd: count('usd'), next };
  if (rule !== 'failures') return undefined;
  // Any program can send such a request, and a notification shows this name.
  const tool = /^[\w.:-]{1,60}/.exec(stringAt(data, BRAKE, 'tool') ?? '')?.[0] ?? 'tool';
  return { rule, tool, times: count('times'), next };
}

/** Returns the reason as a sentence without content: `The same Bash call failed 5 times.` */
export function describeBrakeReason(reason: BrakeReason): string {
  if (reason.rule === 'failures') {
    return `The same ${reason.tool} call failed ${reason.times} times.`;
  }
  const subject = reason.rule === 'turn-cost' ? 'This turn has' : 'Today, your agents have';
  return `${subject} cost ${formatCost(reason.usd)}.`;
}
