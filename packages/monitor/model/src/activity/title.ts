// A session has one title, and every view gets it from `findTitle`.
import { cutText } from '@aepkit/utils';

import type { Change, SessionActivity, Step } from './activity.js';
import { isRewound } from './rewinds.js';

const MAX_TITLE_CHARS = 80;
/** An id this short, such as `nightly`, is probably a name that its sender chose. */
const MAX_NAME_ID_CHARS = 8;
/** Leaves room for the context that an editor puts before the user's words. */
const MAX_PROMPT_CHARS = 20_000;
const MAX_ELEMENTS = 20;

/** A prompt made up of these words is just a response, and doesn't name a task. */
const FILLER = new Set(
  `y n yes yeah yep yup no nope ok okay k sure fine good great nice cool perfect right correct
  please pls plz thanks thank you thx ty hi hello hey there continue proceed resume go ahead on
  carry keep going do it that this so and then now next again try retry lgtm looks sounds done
  approved agreed stop wait exit quit option from where left off let's lets all both the a b c
  ja nein weiter mach bitte danke oui non continuer merci si sí sim continúa continua continuar
  dale vale gracias да нет продолжай продолжить давай 继续 繼續 好 好的 是 是的 可以 你好 はい 続けて
  続けてください お願いします 네 응 계속`.split(/\s+/),
);
/** Matches commands such as `/review 12` and `!ls`, but not `/src/app.ts is broken`. */
const COMMAND = /^(?:\/[\w:-]+(?:\s|$)|!(?!\[))/;
/** The model responds to these commands too, but they only manage the conversation. */
const HOUSEKEEPING = /^\/(?:compact|compress|summarize|clear|new|resume|model)(?:\s|$)/;
/** How Claude Code and Codex hand an approved plan to their model. */
const PLAN_INTRODUCTION =
  /^(?:(?:please )?implement (?:the following|this|the) plan(?::|\.?$)|A previous agent produced the plan below.*)\s*/i;
const PLAN_LABEL =
  /^#+ +(?:(?:implementation )?plan|context|summary|overview|goal|problem|background)(?::| [-–—]|$) */gim;
/** Placeholders for a prompt or an attachment. */
const PLACEHOLDER =
  /\[(?:Request interrupted|Image|Pasted|REDACTED|OMITTED)[^\]\n]{0,200}\]|!\[[^\]\n]{0,200}\]\([^)\n]{0,500}\)/gi;
const GENERATED =
  /^(?:Caveat: The messages below|This session is being continued from|# AGENTS\.md instructions)/;
/** Editors list the open files first, and mark the user's own words with a heading or tag. */
const USER_TEXT_MARKER = /^#+ My request for \w+:|<(?:user_query|user_input|task)\b[^<>]{0,200}>/m;
const OPENING_TAG = /^<([a-z][\w-]{0,60})(?:\s[^<>]{0,500})?>/i;
const CLOSING_TAG = /<\/(?:user_query|user_input|task)>[^]*/;

/**
 * Returns a session's title. In order of preference, that's the user's, the agent's, the first
 * prompt that names a task, the project folder's name, or `Session 1284`.
 *
 * @param number the session's number in the history
 * @param customTitle the title that the user set in aepkit
 */
export function findTitle(
  activity: Pick<SessionActivity, 'label' | 'firstPrompt' | 'project' | 'folder' | 'session'>,
  number: number,
  customTitle: string | null = null,
): string {
  return (
    customTitle ??
    activity.label ??
    activity.firstPrompt?.text ??
    (activity.project ?? activity.folder)?.split(/[\\/]/).findLast((part) => part !== '') ??
    (activity.session.length > MAX_NAME_ID_CHARS ? `Session ${number}` : activity.session)
  );
}

/** Adopts the agent's name for a session, unless it just echoes a command or a filler prompt. */
export function setLabel({ activity }: Step, name: string | null): void {
  const words = extractUserText(name ?? '').replace(/\s+/g, ' ');
  const isEcho =
    COMMAND.test(words) ||
    PLAN_INTRODUCTION.test(words) ||
    (/\p{L}{2}/u.test(words) && !namesTask(words));
  if (words !== '' && !isEcho) activity.label = words;
}

/** Keeps the earliest prompt that names a task. An import can add earlier ones at any time. */
export function updateFirstPrompt(
  { activity, time }: Pick<Step, 'activity' | 'time'>,
  prompt: string | undefined,
  { hasWorked = false }: { readonly hasWorked?: boolean } = {},
): void {
  if (prompt === undefined || time >= (activity.firstPrompt?.time ?? Infinity)) return;
  const text = isRewound(activity, time) ? undefined : toTitle(prompt, hasWorked);
  if (text !== undefined) activity.firstPrompt = { text, time };
}

/** A slash command counts as a prompt once a row shows that it put the model to work. */
export function promoteSlashCommand(activity: SessionActivity, { kind, row }: Change): void {
  if (kind !== 'call' && (kind !== 'message' || row.kind === 'compaction')) return;
  const turn = activity.recentTurns.findLast(({ number }) => number === (row.turn ?? number));
  if (turn?.prompt?.startsWith('/')) {
    updateFirstPrompt({ activity, time: turn.startedAt }, turn.prompt, { hasWorked: true });
  }
}

/** Replaces a title whose turn was rewound. The next prompt may have arrived before the rewind. */
export function recomputeTitle(activity: SessionActivity): void {
  const { firstPrompt, label, recentTurns, notice } = activity;
  if (firstPrompt === null || !isRewound(activity, firstPrompt.time)) return;
  if (label === firstPrompt.text) activity.label = null;
  activity.firstPrompt = null;
  for (const { number, startedAt: time, prompt, calls, answer } of recentTurns) {
    if (number === notice?.turn) continue;
    const hasWorked = calls > 0 || answer !== null;
    updateFirstPrompt({ activity, time }, prompt ?? undefined, { hasWorked });
  }
}

function toTitle(prompt: string, hasWorked: boolean): string | undefined {
  const words = extractUserText(prompt.slice(0, MAX_PROMPT_CHARS));
  const isTaskCommand = hasWorked && words.startsWith('/') && !HOUSEKEEPING.test(words);
  if ((COMMAND.test(words) && !isTaskCommand) || GENERATED.test(words)) return undefined;

  const lines = words
    .replace(PLAN_INTRODUCTION, '')
    .replace(PLAN_LABEL, '')
    .replace(PLACEHOLDER, '')
    .replace(/^```[^]*?(?:^```|$(?![^]))/gm, '')
    // Join a sentence that wraps onto the next line.
    .replace(/(?<=[\p{L},]) ?\r?\n(?=\p{Ll})/gu, ' ')
    .split('\n')
    .map(toLine);
  const first = lines.findIndex(namesTask);
  if (first < 0) return undefined;
  // A line such as "Task:" or "/skill:review" says little without the next one.
  const [line = '', ...rest] = lines.slice(first).filter((each) => each !== '');
  return truncateTitle(/:$|^[/$][\w:.-]+$/.test(line) ? `${line} ${rest[0] ?? ''}`.trim() : line);
}

/** Strips the XML-like elements that programs put before the user's words. */
function extractUserText(text: string): string {
  const marker = USER_TEXT_MARKER.exec(text);
  let rest = text.slice(marker === null ? 0 : marker.index + marker[0].length);
  rest = rest.replace(CLOSING_TAG, '').trim();
  for (let count = 0; count < MAX_ELEMENTS; count += 1) {
    const name = OPENING_TAG.exec(rest)?.[1];
    if (name === undefined) return rest;
    const end = rest.indexOf(`</${name}>`);
    // An unclosed tag is either the user's, as in `<Button> is too wide`, or a truncated element.
    if (end < 0) return /[_-]/.test(name) ? '' : rest;
    rest = rest.slice(end + `</${name}>`.length).trim();
  }
  return '';
}

/** Drops the mark of a heading or a list. The words stay as typed, since they can be code. */
function toLine(line: string): string {
  return line
    .slice(0, 10 * MAX_TITLE_CHARS)
    .replace(/^\s*(?:#{1,6}|[>*-]|\d{1,2}\.)\s+/, '')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
}

function namesTask(line: string): boolean {
  const words = line.toLowerCase().match(/\p{L}[\p{L}\p{M}']*/gu) ?? [];
  return words.some((word) => !FILLER.has(word));
}

/** Truncates at a word boundary, unless that would lose too much. */
function truncateTitle(line: string): string {
  if (line.length <= MAX_TITLE_CHARS) return line;
  const space = line.lastIndexOf(' ', MAX_TITLE_CHARS - 1);
  const end = space > MAX_TITLE_CHARS / 2 ? space : MAX_TITLE_CHARS - 1;
  return `${cutText(line, end).replace(/[,;:.]$/, '')}…`;
}
