// Adds the preview to the record of a call that waits, and notes in its request where a person can
// see all of the call. The collector accepts "allow" only from such a place.
import { type Capture, captureRank, type JsonObject } from '@aepkit/envelope';
import {
  type Block,
  BLOCK_TYPES,
  findRule,
  LEAVES_SANDBOX,
  OBSTACLES,
  type Preview,
} from '@aepkit/preview';
import { type Redactor, SHOWN_IN, type ShownIn, shownIn } from '@aepkit/taxonomy';
import { ceilingOf } from '@aepkit/taxonomy/producer';
import { defined, elementsOf, own, ownString } from '@aepkit/utils';

import { AdapterError } from '../errors.js';
import type { LowerOptions, RecordedEvent } from '../hook-event.js';
import { findRedacted, hideSecrets } from './hide-secrets.js';
import { offerRule } from './offer-rule.js';
import { isPlainValue } from './plain-value.js';
import type { Proposal } from './proposal.js';

/** Limits of a preview: its text in UTF-16 units, and its blocks. */
const MAX_CHARS = 524_288;
const MAX_BLOCKS = 1000;
/** A longer prompt with removed parts needs its preview. This limits the work of the check. */
const MAX_REDACTED_PROMPT_CHARS = 4096;

const REQUEST = 'attention.requested';

/** The Events of a record, and its preview. */
export interface Previewed {
  readonly events: readonly RecordedEvent[];
  readonly preview?: Preview | undefined;
}

/** A call that waits for a decision. */
interface WaitingCall {
  readonly proposal: Proposal;
  /** Working directory of the agent. */
  readonly cwd: string | undefined;
}

/** Returns the Events of a call that waits, with its preview. */
export function addPreview(
  events: readonly RecordedEvent[],
  { proposal, cwd }: WaitingCall,
  options: LowerOptions,
): Previewed {
  const { blocks, wholePrompt, leavesSandbox, rule } = proposal;
  const whole: Preview =
    blocks === undefined
      ? { blocks: [], secrets: '', obstacle: 'not-reported' }
      : { blocks, secrets: '' };
  const preview = lowerPreview(whole, options);

  const describe = (request: RecordedEvent): JsonObject => {
    const isInPrompt =
      wholePrompt !== undefined && showsText(request, { text: wholePrompt, cwd }, options.redactor);
    return defined({
      [SHOWN_IN]: findPlace(request, preview, isInPrompt),
      [LEAVES_SANDBOX]: leavesSandbox === true ? true : undefined,
      options: offerRule(request, { rule, preview, redactor: options.redactor }),
    });
  };
  return { events: events.map((event) => withMembers(event, describe)), preview };
}

/**
 * Checks the preview of a record from a network, and lowers it to `options`. Throws
 * {@link AdapterError} `invalid-record`.
 *
 * @param sent the Events as they came, before `events` were lowered again
 */
export function parsePreview(
  value: unknown,
  { events, sent }: Pick<Previewed, 'events'> & { readonly sent: readonly unknown[] },
  options: LowerOptions,
): Previewed {
  const preview = value === undefined ? undefined : lowerPreview(readPreview(value), options);
  const checked = events.map((event, index) => {
    const data = own(sent[index], 'data');
    // Only a call that waits has this member.
    if (shownIn(data) === undefined) return event;
    const isInPrompt = shownIn(data) === 'prompt' && own(data, 'prompt') === event.data?.prompt;
    const offer = { rule: findRule(data), preview, redactor: options.redactor };
    return withMembers(event, () =>
      defined({
        [SHOWN_IN]: findPlace(event, preview, isInPrompt),
        options: offerRule(event, offer),
      }),
    );
  });
  return { events: checked, preview };
}

function withMembers(
  event: RecordedEvent,
  describe: (request: RecordedEvent) => JsonObject,
): RecordedEvent {
  if (event.type !== REQUEST || event.data?.kind !== 'permission') return event;
  return { ...event, data: { ...event.data, ...describe(event) } };
}

/** Below `redacted` there is no preview. */
function lowerPreview(preview: Preview, { ceilings, redactor }: LowerOptions): Preview | undefined {
  const level = ceilingOf(ceilings, REQUEST);
  if (!hasText(level)) return undefined;

  const { blocks } = preview;
  const chars = blocks.reduce(
    (sum, { name, text, before = '' }) => sum + name.length + text.length + before.length,
    0,
  );
  if (chars > MAX_CHARS || blocks.length > MAX_BLOCKS) {
    return { blocks: [], secrets: '', obstacle: 'too-large' };
  }
  return level === 'full' ? preview : hideSecrets(preview, redactor);
}

function hasText(level: Capture): boolean {
  return captureRank(level) >= captureRank('redacted');
}

function findPlace(
  request: RecordedEvent,
  preview: Preview | undefined,
  isInPrompt: boolean,
): ShownIn {
  if (preview === undefined || preview.obstacle !== undefined) return 'terminal';
  return isInPrompt && hasText(request.capture) ? 'prompt' : 'preview';
}

/**
 * Returns whether the stored prompt has all of a text. Only plain values may be missing, and
 * `~` may stand only for the home folder in which the agent works.
 */
function showsText(
  { data }: RecordedEvent,
  { text, cwd = '' }: { readonly text: string; readonly cwd: string | undefined },
  redactor: Redactor,
): boolean {
  const [, ...lines] = (ownString(data, 'prompt') ?? '').split('\n');
  const stored = lines.join('\n');
  if (stored === text) return true;
  if (text.length > MAX_REDACTED_PROMPT_CHARS || stored !== redactor.text(text)) return false;

  return findRedacted(text, redactor).every(({ kind, ...span }) => {
    if (kind === 'secret') return isPlainValue(text, span, true);
    return kind === 'home' && `${cwd}/`.startsWith(`${text.slice(span.start, span.end)}/`);
  });
}

function readPreview(value: unknown): Preview {
  const secrets = ownString(value, 'secrets') ?? reject();
  const blocks = own(value, 'blocks');
  const given = own(value, 'obstacle');
  const obstacle = OBSTACLES.find((each) => each === given);
  if (!Array.isArray(blocks) || given !== obstacle || !/^\p{Co}{0,6400}$/u.test(secrets)) reject();
  return defined({ blocks: elementsOf(blocks).map(readBlock), secrets, obstacle });
}

function readBlock(value: unknown): Block {
  return defined({
    type: BLOCK_TYPES.find((type) => type === own(value, 'type')) ?? reject(),
    name: ownString(value, 'name') ?? reject(),
    text: ownString(value, 'text') ?? reject(),
    before: ownString(value, 'before'),
  });
}

function reject(): never {
  throw new AdapterError('invalid-record', '$.preview', 'must be a preview');
}
