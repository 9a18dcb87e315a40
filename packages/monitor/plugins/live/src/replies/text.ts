// The text of a reply: what it may contain, and how to recognise it in a turn.
import { MAX_REPLY_CHARS } from '@aepkit/api/client';
import { RouteError } from '@aepkit/utils/http';

/** A terminal obeys control characters: one of them ends a paste, and the rest counts as keys. */
const CONTROL = /(?![\n\t])[\p{Cc}\p{Cs}\p{Zl}\p{Zp}]/u;
/** An agent may drop these, and find a command in what is left. They can also hide a prompt. */
const INVISIBLE = /[\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;
/** Joiners, direction marks and variation selectors, which emoji and many scripts need. */
const PART_OF_WORD = /(?<=[^\s\p{ASCII}])[\u200c-\u200f]|(?<=\p{Emoji})\p{Variation_Selector}/gu;
/** A turn has only the beginning of its prompt. */
const COMPARED_CHARS = 40;
const COMPARED_END_CHARS = 20;

interface TextContext {
  /** Text of the reply that waits already. */
  readonly queued?: string | null | undefined;
  readonly commands: RegExp | undefined;
  /** What errors call the text. Default: `reply`. */
  readonly noun?: 'reply' | 'prompt';
}

/** Returns the text to send. Throws RouteError `invalid-reply` or `invalid-prompt`. */
export function checkText(
  given: string,
  { queued, commands, noun = 'reply' }: TextContext,
): string {
  const reject = (message: string): never => {
    throw new RouteError(400, `invalid-${noun}`, message);
  };
  const added = given.replaceAll('\r\n', '\n').trim();
  const text = typeof queued === 'string' ? `${queued}\n\n${added}` : added;
  if (added === '') reject(`a ${noun} must not be empty`);
  if (text.length > MAX_REPLY_CHARS) {
    reject(`a ${noun} can have at most ${MAX_REPLY_CHARS} characters`);
  }
  if (CONTROL.test(text)) reject(`a ${noun} must not contain control characters`);
  if (text.replace(PART_OF_WORD, '').search(INVISIBLE) !== -1) {
    reject(`a ${noun} must not contain invisible characters. Type it instead of pasting it`);
  }
  if (commands?.test(withoutInvisible(text).trim()) === true) {
    reject('the agent would treat this as a command. Start with another word, or use its terminal');
  }
  return text;
}

/**
 * Returns whether the prompt of a turn is a reply. If the history stores no text, any turn counts.
 * Agents change white space, and put words before a note.
 *
 * @param reply as the history would store it
 */
export function isSamePrompt(prompt: string | null, reply: string | undefined): boolean {
  if (prompt === null) return true;
  return reply !== undefined && squeeze(prompt).includes(squeeze(reply).slice(0, COMPARED_CHARS));
}

/**
 * Returns whether the visible part of an input is a reply, or its last lines. A few words could be
 * the end of a reply by chance, so they don't count.
 */
export function isEndOf(reply: string, visible: string): boolean {
  const whole = squeeze(reply);
  const end = squeeze(visible);
  return whole.endsWith(end) && end.length >= Math.min(whole.length, COMPARED_END_CHARS);
}

function withoutInvisible(text: string): string {
  return text.replace(INVISIBLE, '');
}

function squeeze(text: string): string {
  return withoutInvisible(text).replace(/\s+/g, '');
}
