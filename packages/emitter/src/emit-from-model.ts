import type { VendorType } from '@aepkit/taxonomy/internal';

import type { Session } from './emission.js';
import { EmitterError } from './errors.js';
import { snapshot } from './snapshot.js';

/** Types reserved for the host program, including their vendor-prefixed forms (AEP-0001 §9). */
const RESERVED_TYPES =
  /^(?:x\.[^.]*\.)?(?:agent|session|run|tool|delegation|control)\.|^attention\.(?:answered|resolved|timeout)$/;
/** Members that a model can set. */
const MODEL_MEMBERS: readonly string[] = ['type', 'subject', 'run', 'step', 'severity', 'data'];

/** Model input gets much tighter limits than a program's. */
const MODEL_LIMITS = { maxDepth: 16, maxLength: 65_536 };

/**
 * Emits the Event that a model passed to an `emit_event` tool, just as `session.emit` would, and
 * returns its id (AEP-0001 §9). Error messages are safe to return to the model.
 *
 * @param input an object with `type`, and optionally `subject`, `run`, `step`, `severity` and
 * `data`
 * @throws {@link EmitterError} `not-for-models` if only the program may report this type,
 * `invalid-payload` if `input` has an unknown member, or any error from `session.emit`
 *
 * @example
 * ```ts
 * emitFromModel(session, { type: 'progress.status', data: { phase: 'build', percent: 40 } });
 * ```
 */
export function emitFromModel(session: Session, input: unknown): string {
  const { value, problems } = snapshot({ input }, 'input', MODEL_LIMITS);
  if (problems[0] !== undefined) throw problems[0];
  const { type, ...emission } = value;
  if (Object.keys(emission).some((name) => !MODEL_MEMBERS.includes(name))) {
    throw new EmitterError('invalid-payload', `can only have ${MODEL_MEMBERS.join(', ')}`, {
      path: '$.input',
    });
  }
  if (typeof type === 'string' && RESERVED_TYPES.test(type)) {
    throw new EmitterError('not-for-models', 'the program reports this type itself', {
      path: '$.type',
    });
  }
  // `emit` checks all attributes and the payload.
  return session.emit(type as VendorType, emission);
}
