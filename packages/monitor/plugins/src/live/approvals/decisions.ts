// Turns a person's answer into the decision that a hook command gives its agent.
import type { Principal } from '@aepkit/access';
import type { Decision } from '@aepkit/adapters/kit';
import { checkAnswer } from '@aepkit/client/control';
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { ALWAYS_ALLOW } from '@aepkit/model/preview';
import { defined } from '@aepkit/utils';

import { checkAllow, checkRule } from './allow-rights.js';

/** At capture level `none` a request has no data, so assume the options every agent offers. */
const BARE_REQUEST = {
  data: { kind: 'permission', options: ['allow', 'deny'].map((id) => ({ id, label: id })) },
};

interface AcceptedAnswer {
  /** For the hook command. */
  readonly decision: Decision;
  /** For the `attention.answered` Event. */
  readonly answer: JsonObject;
}

/** Validates an answer against its request. Returns the decision, or an error message. */
export function checkDecision(
  request: AepEvent,
  input: unknown,
  sender: Principal,
): AcceptedAnswer | string {
  // Free text that matches no option counts as a denial, with the text as its reason.
  const result = checkAnswer(request.data === undefined ? BARE_REQUEST : request, input, {
    refusing: 'deny',
  });
  if (result.type === 'invalid') return result.detail;

  const { option, text, values } = result.answer;
  if (values !== undefined) return { decision: { behavior: 'allow', values }, answer: { values } };
  if (option === ALWAYS_ALLOW) {
    const decision = { behavior: 'allow', keepsRule: true } as const;
    return checkRule(request, sender) ?? { decision, answer: { option } };
  }

  const answer = defined({ option, text });
  if (option === 'deny') return { decision: defined({ behavior: option, message: text }), answer };
  // Fail closed on any option that we don't know.
  if (option !== 'allow') return 'this option is only available in the terminal';
  return checkAllow(request, sender) ?? { decision: { behavior: option }, answer };
}
