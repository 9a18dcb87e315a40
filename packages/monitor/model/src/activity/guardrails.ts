// The request that a guardrail raises. Its payload only has names and numbers, so it needs no
// redaction, and the page and notifications build their text from it.
import type { JsonValue } from '@aepkit/envelope';

import { numberAt, stringAt } from './activity.js';
import { formatCost } from './cost-text.js';

/**
 * The `subject` of a guardrail's request, and the payload member that holds the reason. Stored
 * Events use the feature's earlier name, so the value must not change.
 */
export const GUARDRAIL_SUBJECT = 'brake';

/** The ids of a guardrail's options. A request only offers those that its agent supports. */
export const GUARDRAIL_OPTIONS: readonly string[] = ['go-on', 'deny', 'stop'];

/** Returns the label of one of {@link GUARDRAIL_OPTIONS}, such as `Continue`. */
export function nameGuardrailOption(id: string, reason: GuardrailReason | undefined): string {
  if (id !== 'go-on') return id === 'stop' ? 'Stop' : 'Deny';
  return reason && 'usd' in reason ? `Continue, up to $${reason.next}` : 'Continue';
}

/** Why a guardrail paused an agent. After "Continue", it asks again at `next`. */
export type GuardrailReason = Readonly<
  | { rule: 'failures'; tool: string; times: number; next: number }
  | { rule: 'turn-cost' | 'day-cost'; usd: number; guessedUsd?: number; next: number }
>;

/** Returns the reason in a request's payload, or undefined if it isn't from a guardrail. */
export function readGuardrailReason(payload: unknown): GuardrailReason | undefined {
  const data = payload as JsonValue;
  const rule = stringAt(data, GUARDRAIL_SUBJECT, 'rule');
  const count = (name: string): number => numberAt(data, GUARDRAIL_SUBJECT, name) ?? 0;
  const next = count('next');
  if (rule === 'turn-cost' || rule === 'day-cost') {
    const guessedUsd = count('guessedUsd');
    return { rule, usd: count('usd'), ...(guessedUsd > 0 && { guessedUsd }), next };
  }
  if (rule !== 'failures') return undefined;
  // Any program can send such a request, and a notification shows this name.
  const tool =
    /^[\w.:-]{1,60}/.exec(stringAt(data, GUARDRAIL_SUBJECT, 'tool') ?? '')?.[0] ?? 'tool';
  return { rule, tool, times: count('times'), next };
}

/** Returns the reason as a sentence without content: `The same Bash call failed 5 times.` */
export function describeGuardrailReason(reason: GuardrailReason): string {
  if (reason.rule === 'failures') {
    return `The same ${reason.tool} call failed ${reason.times} times.`;
  }
  const subject = reason.rule === 'turn-cost' ? 'This turn has' : 'Today, your agents have';
  return `${subject} cost ${formatCost(reason)}.`;
}
