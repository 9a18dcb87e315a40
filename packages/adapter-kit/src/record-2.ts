// A record of version 2 has a list of steps. The member `do` of a step is its kind. `end-calls`
// ends open calls, and `answer` answers a form. Any other kind, such as `emit`, adds the `event` of
// the step.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { defined, isObject, own } from '@aepkit/utils';

import { membersOf } from './hook-call.js';
import { objects } from './read-json.js';

/**
 * Returns a record of version 2 in the form of version 3. Old spools can contain such records.
 * `parseRecord` checks the result.
 */
export function fromVersion2({ steps: given, ...record }: JsonObject): JsonObject {
  // Reading the steps with `.value()` rejects deep nesting, so that `merge` cannot overflow the
  // stack.
  const steps = objects(membersOf({ steps: given }, '$', 'invalid-record').value('steps'));
  const level = own(record.ceilings, 'attention') ?? record.ceiling ?? null;
  const endedCalls = steps.find((step) => step.do === 'end-calls')?.calls;
  return defined({
    ...record,
    v: 3,
    events: steps.flatMap((step) => eventsOf(step, level)),
    endedCalls,
  });
}

function eventsOf(step: JsonObject, level: JsonValue): readonly JsonObject[] {
  const { do: kind, event, answer, subject, tool, unless, closes, scope } = step;
  if (kind === 'end-calls') return [];
  if (kind === 'answer') {
    if (step.accepted !== true) {
      return [
        defined({
          type: 'attention.resolved',
          subject,
          capture: 'metadata',
          data: { resolution: 'dismissed' },
        }),
      ];
    }
    const answers = objects(step.answers);
    const values = Object.fromEntries(
      answers.map(({ id, value, text }) => [id as string, value ?? text ?? null]),
    );
    const marks = Object.fromEntries(answers.map(({ id, mark }) => [id as string, mark ?? null]));
    return [
      defined({
        type: 'attention.answered',
        subject,
        capture: level,
        data: { answer: { values }, via: 'oob' },
        marks,
      }),
    ];
  }
  const about = defined({ tool });
  const hints = defined({
    ...about,
    unless,
    endsCalls: closes,
    ...(scope === 'session' ? { outsideRun: true } : {}),
  });
  const answered = isObject(answer)
    ? [{ ...merged(answer), ...about, fields: answeredFields(answer) }]
    : [];
  return [...answered, { ...(isObject(event) ? merged(event) : {}), ...hints }];
}

/**
 * Joins the two parts of a payload of version 2: `data` had the metadata, and `content` the rest.
 */
function merged({ data, content, ...event }: JsonObject): JsonObject {
  return {
    ...event,
    ...(isObject(data) ? defined({ data: merge(data, content ?? {}), prompt: data.prompt }) : {}),
  };
}

function merge(under: JsonValue, over: JsonValue): JsonValue {
  if (Array.isArray(under) && Array.isArray(over)) {
    return under.map((item: JsonValue, index) =>
      index in over ? merge(item, over[index] as JsonValue) : item,
    );
  }
  if (!isObject(under) || !isObject(over)) return over;
  const members = Object.entries(over).map(
    ([name, value]) => [name, merge(own(under, name) ?? null, value)] as const,
  );
  return { ...under, ...Object.fromEntries(members) };
}

/** In the answer to a list of questions, `data` had the choices and `content` what people wrote. */
function answeredFields({ data, content }: JsonObject): readonly JsonObject[] {
  const [chosen, written] = [data, content]
    .map((payload) => own(own(payload, 'answer'), 'values'))
    .map((values) => (isObject(values) ? values : {}));
  const selects = Object.entries(chosen ?? {}).map(([id, choices]) => ({
    id,
    type: 'select',
    choices: [choices].flat().map((choice) => ({ id: choice })),
  }));
  return [...selects, ...Object.keys(written ?? {}).map((id) => ({ id, type: 'string' }))];
}
