// Adds a preview to a waiting call's record, and notes in its request where the whole call can be
// seen. The monitor only accepts "allow" from there.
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
} from '@aepkit/model/preview';
import {
  ceilingOf,
  hidesQuestion,
  hidesText,
  SHOWN_IN,
  type ShownIn,
  shownIn,
} from '@aepkit/taxonomy/internal';
import { defined, elementsOf, isObject, own, ownString } from '@aepkit/utils';

import { AdapterError } from '../errors.js';
import type { HookEvent, LowerOptions, RecordedEvent } from '../hook-event.js';
import { offerRule } from './offer-rule.js';

/** In UTF-16 code units. */
const MAX_CHARS = 524_288;
const MAX_BLOCKS = 1000;

const REQUEST = 'attention.requested';

export interface EventsWithPreview {
  readonly events: readonly RecordedEvent[];
  readonly preview?: Preview | undefined;
}

interface WaitingCall {
  /** The call's Events before redaction. */
  readonly original: readonly HookEvent[];
  readonly cwd: string | undefined;
  /** The agent's own home folder, if it's known here. */
  readonly home: string | undefined;
}

export function addPreview(
  events: readonly RecordedEvent[],
  { original, cwd, home }: WaitingCall,
  options: LowerOptions,
): EventsWithPreview {
  const proposal = original.find((event) => event.proposal !== undefined)?.proposal;
  const { blocks, wholePrompt, leavesSandbox, mayHaveWarning, obstacle, rule } = proposal ?? {};
  const fullPreview: Preview = defined({
    blocks: blocks ?? [],
    folder: cwd,
    request: readUnredactedRequest(original.find(({ type }) => type === REQUEST)?.data),
    obstacle: blocks === undefined ? 'not-reported' : obstacle,
  });
  const preview = limitPreview(fullPreview, options);

  const buildFields = (request: RecordedEvent): JsonObject => {
    const isInPrompt =
      obstacle === undefined &&
      wholePrompt !== undefined &&
      !hidesText(wholePrompt, readCallText(request), home);
    return defined({
      [SHOWN_IN]: resolveShownIn(request, preview, isInPrompt),
      [LEAVES_SANDBOX]: leavesSandbox === true ? true : undefined,
      [MAY_HAVE_WARNING]: mayHaveWarning === true ? true : undefined,
      options: offerRule(request, { rule, preview, redactor: options.redactor }),
    });
  };
  return { events: events.map((event) => extendPermissionRequest(event, buildFields)), preview };
}

/**
 * Validates a preview received over the network, and applies the limits in `options`.
 *
 * @param sent the Events as received, before `events` were lowered again
 * @throws {@link AdapterError} `invalid-record` if the preview is malformed
 */
export function parsePreview(
  value: unknown,
  { events, sent }: Pick<EventsWithPreview, 'events'> & { readonly sent: readonly unknown[] },
  options: LowerOptions,
): EventsWithPreview {
  const preview = value === undefined ? undefined : limitPreview(readPreview(value), options);
  const updatedEvents = events.map((event, index) => {
    const data = own(sent[index], 'data');
    // Only waiting calls have this field.
    if (own(data, SHOWN_IN) === undefined) return event;
    const isInPrompt = shownIn(data) === 'prompt' && !hidesQuestion(data, event.data);
    const offer = { rule: findRule(data), preview, redactor: options.redactor };
    return extendPermissionRequest(event, () =>
      defined({
        [SHOWN_IN]: resolveShownIn(event, preview, isInPrompt),
        options: offerRule(event, offer),
      }),
    );
  });
  return { events: updatedEvents, preview };
}

function extendPermissionRequest(
  event: RecordedEvent,
  buildFields: (request: RecordedEvent) => JsonObject,
): RecordedEvent {
  if (event.type !== REQUEST || event.data?.kind !== 'permission') return event;
  return { ...event, data: { ...event.data, ...buildFields(event) } };
}

/** For a permission prompt, the blocks already show the call, so only the heading is needed. */
function readUnredactedRequest(data: HookEvent['data']): Preview['request'] {
  const prompt = ownString(data, 'prompt');
  return data?.kind === 'permission'
    ? defined({ prompt: prompt?.split('\n', 1)[0] })
    : defined({ prompt, fields: data?.fields });
}

/** Below `redacted`, the user wants no text to leave the agent, so there's no preview. */
function limitPreview(preview: Preview, { ceilings }: LowerOptions): Preview | undefined {
  if (!storesText(ceilingOf(ceilings, REQUEST))) return undefined;
  const { blocks, request = {}, folder = '' } = preview;
  const chars = blocks.reduce(
    (sum, { name, text, before = '' }) => sum + name.length + text.length + before.length,
    JSON.stringify(request).length + folder.length,
  );
  const fits = chars <= MAX_CHARS && blocks.length <= MAX_BLOCKS;
  return fits ? preview : { blocks: [], obstacle: 'too-large' };
}

function storesText(level: Capture): boolean {
  return captureRank(level) >= captureRank('redacted');
}

function resolveShownIn(
  request: RecordedEvent,
  preview: Preview | undefined,
  isInPrompt: boolean,
): ShownIn {
  if (isInPrompt && storesText(request.capture)) return 'prompt';
  return preview === undefined || preview.obstacle !== undefined ? 'terminal' : 'preview';
}

/** Returns the stored prompt without its heading. */
function readCallText({ data }: RecordedEvent): string {
  const [, ...lines] = (ownString(data, 'prompt') ?? '').split('\n');
  return lines.join('\n');
}

function readPreview(value: unknown): Preview {
  const blocks = own(value, 'blocks');
  const request = own(value, 'request');
  const rawObstacle = own(value, 'obstacle');
  const obstacle = OBSTACLES.find((each) => each === rawObstacle);
  if (!Array.isArray(blocks) || rawObstacle !== obstacle) reject();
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
    deletesLineBreak: own(value, 'deletesLineBreak') === true || undefined,
  });
}

function reject(): never {
  throw new AdapterError('invalid-record', '$.preview', 'must be a valid preview');
}
