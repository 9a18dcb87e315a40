// A session has one title, and every view gets it from `findTitle`.
import { cutText } from '@aepkit/utils';

import type { Change, SessionActivity, Step } from './activity.js';
import { isTakenBack } from './rewinds.js';

const MAX_TITLE_CHARS = 80;
/** An id this short, such as `nightly`, is a name that its sender has chosen. */
const MAX_NAME_ID_CHARS = 8;
/** Context from an editor can come before the person's words, and be this long. */
const MAX_PROMPT_CHARS = 20_000;
const MAX_ELEMENTS = 20;

/** A prompt that has only these words answers the agent, and names no task. */
const FILLER = new Set(
  `y n yes yeah yep yup no nope ok okay k sure fine good great nice cool perfect right correct
  please pls plz thanks thank you thx ty hi hello hey there continue proceed resume go ahead on
  carry keep going do it that this so and then now next again try retry lgtm looks sounds done
  approved agreed stop wait exit quit option from where left off let's lets all both the a b c
  ja nein weiter mach bitte danke oui non continuer merci si sí sim continúa continua continuar
  dale vale gracias да нет продолжай продолжить давай 继续 繼續 好 好的 是 是的 可以 你好 はい 続けて
  続けてください お願いします 네 응 계속`.split(/\s+/),
);
/** `/review 12` and `!ls` are for the agent's program. `/src/app.ts is broken` is a prompt. */
const COMMAND = /^(?:\/[\w:-]+(?:\s|$)|!(?!\[))/;
/** The model answers these commands too, but they only look after the conversation. */
const HOUSEKEEPING = /^\/(?:compact|compress|summarize|clear|new|resume|model)(?:\s|$)/;
/** How Claude Code and Codex hand an approved plan to their model. */
const PLAN_INTRODUCTION =
  /^(?:(?:please )?implement (?:the following|this|the) plan(?::|\.?$)|A previous agent produced the plan below.*)\s*/i;
const PLAN_LABEL =
  /^#+ +(?:(?:implementation )?plan|context|summary|overview|goal|problem|background)(?::| [-–—]|$) */gim;
/** What programs put in the place of a prompt, or of an attachment. */
const PLACEHOLDER =
  /\[(?:Request interrupted|Image|Pasted|REDACTED|OMITTED)[^\]\n]{0,200}\]|!\[[^\]\n]{0,200}\]\([^)\n]{0,500}\)/gi;
const GENERATED =
  /^(?:Caveat: The messages below|This session is being continued from|# AGENTS\.md instructions)/;
/** Editors put the open files first, and the person's words after this heading or in this tag. */
const OWN_WORDS = /^#+ My request for \w+:|<(?:user_query|user_input|task)\b[^<>]{0,200}>/m;
const OPENING_TAG = /^<([a-z][\w-]{0,60})(?:\s[^<>]{0,500})?>/i;
const CLOSING_TAG = /<\/(?:user_query|user_input|task)>[^]*/;

/**
 * Returns the title of a session: the person's, else the agent's, else the first prompt that names
 * a task. Without any of them, it's the name of the project's folder, or else `Session 1284`.
 *
 * @param number the session's number in the history
 * @param ownTitle the title that a person has given in aepkit
 */
export function findTitle(
  activity: Pick<SessionActivity, 'label' | 'firstPrompt' | 'project' | 'folder' | 'session'>,
  number: number,
  ownTitle: string | null = null,
): string {
  return (
    ownTitle ??
    activity.label ??
    activity.firstPrompt?.text ??
    (activity.project ?? activity.folder)?.split(/[\\/]/).findLast((part) => part !== '') ??
    (activity.session.length > MAX_NAME_ID_CHARS ? `Session ${number}` : activity.session)
  );
}

/** Takes the name that an agent gives to a session. Some just repeat a prompt, whatever it is. */
export function setLabel({ activity }: Step, name: string | null): void {
  const words = findOwnWords(name ?? '').replace(/\s+/g, ' ');
  const isEcho =
    COMMAND.test(words) ||
    PLAN_INTRODUCTION.test(words) ||
    (/\p{L}{2}/u.test(words) && !namesTask(words));
  if (words !== '' && !isEcho) activity.label = words;
}

/** Takes a person's prompt if it's the earliest that names a task. Imports can add earlier ones. */
export function notePrompt(
  { activity, time }: Pick<Step, 'activity' | 'time'>,
  prompt: string | undefined,
  hasWorked = false,
): void {
  if (prompt === undefined || time >= (activity.firstPrompt?.time ?? Infinity)) return;
  const text = isTakenBack(activity, time) ? undefined : toTitle(prompt, hasWorked);
  if (text !== undefined) activity.firstPrompt = { text, time };
}

/** A slash command becomes a prompt once a row shows that it has set the model to work. */
export function noteWork(activity: SessionActivity, { kind, row }: Change): void {
  if (kind !== 'call' && (kind !== 'message' || row.kind === 'compaction')) return;
  const turn = activity.recentTurns.findLast(({ number }) => number === (row.turn ?? number));
  if (turn?.prompt?.startsWith('/')) {
    notePrompt({ activity, time: turn.startedAt }, turn.prompt, true);
  }
}

/** Replaces a title whose turn was taken back. The next prompt can be known before the rewind. */
export function renewTitle(activity: SessionActivity): void {
  const { firstPrompt, label, recentTurns, notice } = activity;
  if (firstPrompt === null || !isTakenBack(activity, firstPrompt.time)) return;
  if (label === firstPrompt.text) activity.label = null;
  activity.firstPrompt = null;
  for (const { number, startedAt: time, prompt, calls, answer } of recentTurns) {
    if (number === notice?.turn) continue;
    notePrompt({ activity, time }, prompt ?? undefined, calls > 0 || answer !== null);
  }
}

function toTitle(prompt: string, hasWorked: boolean): string | undefined {
  const words = findOwnWords(prompt.slice(0, MAX_PROMPT_CHARS));
  const isTaskCommand = hasWorked && words.startsWith('/') && !HOUSEKEEPING.test(words);
  if ((COMMAND.test(words) && !isTaskCommand) || GENERATED.test(words)) return undefined;

  const lines = words
    .replace(PLAN_INTRODUCTION, '')
    .replace(PLAN_LABEL, '')
    .replace(PLACEHOLDER, '')
    .replace(/^```[^]*?(?:^```|$(?![^]))/gm, '')
    // A sentence can go on in the next line.
    .replace(/(?<=[\p{L},]) ?\r?\n(?=\p{Ll})/gu, ' ')
    .split('\n')
    .map(withoutMarkdown);
  const first = lines.findIndex(namesTask);
  if (first < 0) return undefined;
  // A line such as "Task:" says nothing without the next one.
  const [line = '', ...rest] = lines.slice(first).filter((each) => each !== '');
  return shorten(line.endsWith(':') ? `${line} ${rest[0] ?? ''}`.trim() : line);
}

/** Returns a text without the elements that programs put before a person's words. */
function findOwnWords(text: string): string {
  const marker = OWN_WORDS.exec(text);
  let rest = text.slice(marker === null ? 0 : marker.index + marker[0].length);
  rest = rest.replace(CLOSING_TAG, '').trim();
  for (let count = 0; count < MAX_ELEMENTS; count += 1) {
    const name = OPENING_TAG.exec(rest)?.[1];
    if (name === undefined) return rest;
    const end = rest.indexOf(`</${name}>`);
    // `<Button> is too wide` is a person's. A program's element may have been cut.
    if (end < 0) return /[_-]/.test(name) ? '' : rest;
    rest = rest.slice(end + `</${name}>`.length).trim();
  }
  return '';
}

function withoutMarkdown(line: string): string {
  return line
    .slice(0, 10 * MAX_TITLE_CHARS)
    .replace(/^\s*(?:#{1,6}|[>*-]|\d{1,2}\.)\s+/, '')
    .replace(/\[([^[\]]+)\]\([^()]+\)/g, '$1')
    .replace(/\*\*(?=\w)([^*]+)\*\*|`([^`]+)`/g, '$1$2')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
}

function namesTask(line: string): boolean {
  const words = line.toLowerCase().match(/\p{L}[\p{L}\p{M}']*/gu) ?? [];
  return words.some((word) => !FILLER.has(word));
}

/** Cuts between words, unless that would lose much. */
function shorten(line: string): string {
  if (line.length <= MAX_TITLE_CHARS) return line;
  const space = line.lastIndexOf(' ', MAX_TITLE_CHARS - 1);
  const end = space > MAX_TITLE_CHARS / 2 ? space : MAX_TITLE_CHARS - 1;
  return `${cutText(line, end).replace(/[,;:.]$/, '')}…`;
}
