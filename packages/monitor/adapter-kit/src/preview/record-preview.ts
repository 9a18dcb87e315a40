// Adds the preview to the record of a call that waits, and notes in its request where a person can
// see all of the call. The collector accepts "allow" only from such a place.
import type { Capture, JsonObject } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import {
  type Block,
  BLOCK_TYPES,
  findRule,
  LEAVES_SANDBOX,
  MAY_HAVE_WARNING,
  OBSTACLES,
  type Preview,
} from '@aepkit/preview';
import type { Redactor as FindingRedactor } from '@aepkit/redaction';
import { type Redactor, SHOWN_IN, type ShownIn, shownIn } from '@aepkit/taxonomy';
import { ceilingOf } from '@aepkit/taxonomy/producer';
import { defined, elementsOf, isObject, own, ownString } from '@aepkit/utils';

import { AdapterError } from '../errors.js';
import type { HookEvent, LowerOptions, RecordedEvent } from '../hook-event.js';
import { offerRule } from './offer-rule.js';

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
  /** Its Events before redaction. */
  readonly original: readonly HookEvent[];
  /** Working directory of the agent. */
  readonly cwd: string | undefined;
}

/** Returns the Events of a call that waits, with its preview. */
export function addPreview(
  events: readonly RecordedEvent[],
  { original, cwd }: WaitingCall,
  options: LowerOptions,
): Previewed {
  const proposal = original.find((event) => event.proposal !== undefined)?.proposal;
  const { blocks, wholePrompt, leavesSandbox, mayHaveWarning, obstacle, rule } = proposal ?? {};
  const whole: Preview = defined({
    blocks: blocks ?? [],
    folder: cwd,
    request: readRealText(original.find(({ type }) => type === REQUEST)?.data),
    obstacle: blocks === undefined ? 'not-reported' : obstacle,
  });
  const preview = limitPreview(whole, options);

  const describe = (request: RecordedEvent): JsonObject => {
    const isInPrompt =
      obstacle === undefined &&
      wholePrompt !== undefined &&
      showsText(request, { text: wholePrompt, cwd }, options.redactor);
    return defined({
      [SHOWN_IN]: findPlace(request, preview, isInPrompt),
      [LEAVES_SANDBOX]: leavesSandbox === true ? true : undefined,
      [MAY_HAVE_WARNING]: mayHaveWarning === true ? true : undefined,
      options: offerRule(request, { rule, preview, redactor: options.redactor }),
    });
  };
  return { events: events.map((event) => withMembers(event, describe)), preview };
}

/**
 * Checks the preview of a record from a network, and applies the limits of `options`. Throws
 * {@link AdapterError} `invalid-record`.
 *
 * @param sent the Events as they came, before `events` were lowered again
 */
export function parsePreview(
  value: unknown,
  { events, sent }: Pick<Previewed, 'events'> & { readonly sent: readonly unknown[] },
  options: LowerOptions,
): Previewed {
  // Hook commands of earlier versions replace secrets with marks, and list those in `secrets`.
  const isReal = value !== undefined && !ownString(value, 'secrets');
  const preview = isReal ? limitPreview(readPreview(value), options) : undefined;
  const checked = events.map((event, index) => {
    const data = own(sent[index], 'data');
    // Only a call that waits has this member.
    if (own(data, SHOWN_IN) === undefined) return event;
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

/** The blocks of a permission prompt show its call, so only its heading is needed. */
function readRealText(data: HookEvent['data']): Preview['request'] {
  const prompt = ownString(data, 'prompt');
  return data?.kind === 'permission'
    ? defined({ prompt: prompt?.split('\n', 1)[0] })
    : defined({ prompt, fields: data?.fields });
}

/** Whoever keeps requests below `redacted` wants no text to leave the agent, so none is shown. */
function limitPreview(preview: Preview, { ceilings }: LowerOptions): Preview | undefined {
  if (!hasText(ceilingOf(ceilings, REQUEST))) return undefined;
  const { blocks, request = {}, folder = '' } = preview;
  const chars = blocks.reduce(
    (sum, { name, text, before = '' }) => sum + name.length + text.length + before.length,
    JSON.stringify(request).length + folder.length,
  );
  const fits = chars <= MAX_CHARS && blocks.length <= MAX_BLOCKS;
  return fits ? preview : { blocks: [], obstacle: 'too-large' };
}

function hasText(level: Capture): boolean {
  return captureRank(level) >= captureRank('redacted');
}

function findPlace(
  request: RecordedEvent,
  preview: Preview | undefined,
  isInPrompt: boolean,
): ShownIn {
  if (isInPrompt && hasText(request.capture)) return 'prompt';
  return preview === undefined || preview.obstacle !== undefined ? 'terminal' : 'preview';
}

/**
 * Returns whether the stored prompt has all of a text. The one change that hides nothing is `~`
 * for the home folder in which the agent works.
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

  // Another pipeline does not say where it changes a string.
  const findings = (redactor as Partial<FindingRedactor>).find?.(text) ?? [];
  return (
    findings.length > 0 &&
    findings.every(
      ({ kind, start, end }) =>
        kind === 'home' && `${cwd}/`.startsWith(`${text.slice(start, end)}/`),
    )
  );
}

function readPreview(value: unknown): Preview {
  const blocks = own(value, 'blocks');
  const request = own(value, 'request');
  const given = own(value, 'obstacle');
  const obstacle = OBSTACLES.find((each) => each === given);
  if (!Array.isArray(blocks) || given !== obstacle) reject();
  if (request !== undefined && !isObject(request)) reject();
  const folder = ownString(value, 'folder');
  return defined({ blocks: elementsOf(blocks).map(readBlock), folder, request, obstacle });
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
