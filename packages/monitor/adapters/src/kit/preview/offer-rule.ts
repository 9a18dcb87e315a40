// Nobody should permanently allow something they can't see, so a request only offers a rule if the
// call has a preview and the rule survives redaction.
import type { JsonValue } from '@aepkit/envelope';
import { ALWAYS_ALLOW, formatRule, markText, type Preview, type Rule } from '@aepkit/model/preview';
import type { Redactor } from '@aepkit/taxonomy';
import { elementsOf, own } from '@aepkit/utils';

import type { RecordedEvent } from '../hook-event.js';

/** People wouldn't read a longer rule. */
const MAX_LABEL_CHARS = 600;

/** A rule, plus everything that could hide part of it or of its call. */
export interface Offer {
  readonly rule: Rule | undefined;
  /** Undefined if the capture level has no text. */
  readonly preview: Preview | undefined;
  readonly redactor: Redactor;
}

/** Returns a request's options, ending with "Always allow" if it's safe to offer. */
export function offerRule({ data, capture }: RecordedEvent, offer: Offer): JsonValue | undefined {
  if (data?.options === undefined) return undefined;
  const baseOptions = elementsOf(data.options).filter(
    (option) => own(option, 'id') !== ALWAYS_ALLOW,
  );
  const { rule, preview, redactor } = offer;
  const isCallShown = preview !== undefined && preview.obstacle === undefined;
  if (rule === undefined || !isCallShown || !isReadable(rule)) return baseOptions;

  const label = formatRule(rule);
  const isStored = capture === 'full' || (capture === 'redacted' && redactor.text(label) === label);
  return isStored ? [...baseOptions, { id: ALWAYS_ALLOW, label }] : baseOptions;
}

function isReadable(rule: Rule): boolean {
  const label = formatRule(rule);
  return (
    rule.patterns.length > 0 &&
    rule.patterns.every((pattern) => /^.+$/.test(pattern)) &&
    label.length <= MAX_LABEL_CHARS &&
    markText(label).every(({ type }) => type === 'text')
  );
}
