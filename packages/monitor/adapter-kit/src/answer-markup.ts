// Models write some things for the program that shows their answer, not for the person.
import { vendorName } from '@aepkit/activity/vendor-events';
import { ownString } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';

const MAY_HAVE_MARKUP = /::[a-z]|<(?:think|oai-mem-citation|proposed_plan)>|[\uE200【]/;
const FENCE = /^\s*(`{3,}|~{3,})/;
/** Such as `::git-commit{cwd="/srv/shop"}`, from which the Codex app makes a button. */
const DIRECTIVE = /^::[a-z][\w-]*\{(?:[\w-]+=.*)?\}\s*$/;
/** Blocks that start on a line of their own, and are left out whole. */
const HIDDEN_BLOCK = /^<(think|oai-mem-citation)>/;
const PLAN_TAG = /^<\/?proposed_plan>\s*$/;
/** References to search results are set in characters for private use. */
const WEB_CITATION = / ?\uE200[^\uE200\uE201]{0,500}\uE201/g;
const FILE_CITATION = / ?【F:([^†【】]{1,500})†L(\d+)[^【】]{0,20}】/g;

/** Returns an Event whose answer or message has no markup for programs. */
export function withoutAnswerMarkup(event: HookEvent): HookEvent {
  const member = vendorName(event.type) === 'message.replied' ? 'text' : 'summary';
  const text = ownString(event.data, member);
  if (text === undefined || !MAY_HAVE_MARKUP.test(text)) return event;
  return { ...event, data: { ...event.data, [member]: removeMarkup(text) } };
}

/** Code blocks stay as they are, since an answer may be about such markup. */
function removeMarkup(text: string): string {
  const kept: string[] = [];
  let fence: string | undefined;
  /** The lines of a hidden block are only dropped once it's closed. */
  let block: { readonly end: string; readonly at: number } | undefined;
  for (const line of text.split('\n')) {
    const tag = fence === undefined ? HIDDEN_BLOCK.exec(line)?.[1] : undefined;
    if (tag !== undefined) block ??= { end: `</${tag}>`, at: kept.length };
    if (block !== undefined && line.includes(block.end)) {
      kept.splice(block.at, Infinity, line.slice(line.indexOf(block.end) + block.end.length));
      block = undefined;
      fence = undefined;
      continue;
    }
    kept.push(...(fence === undefined ? toPlainLines(line) : [line]));
    fence = followFence(fence, line);
  }
  const plain = kept.join('\n');
  return plain === text ? text : plain.trim();
}

/** Returns the marks of the code block that is open after a line. */
function followFence(open: string | undefined, line: string): string | undefined {
  const marks = FENCE.exec(line)?.[1];
  if (open === undefined) return marks;
  return marks?.startsWith(open) === true && line.trim() === marks ? undefined : open;
}

function toPlainLines(line: string): readonly string[] {
  if (PLAN_TAG.test(line)) return [];
  if (!DIRECTIVE.test(line)) {
    return [line.replace(WEB_CITATION, '').replace(FILE_CITATION, ' ($1:$2)')];
  }
  // The findings of a review are directives, too, and their words are nowhere else.
  const [title, body, file] = ['title', 'body', 'file'].map((name) => findAttribute(line, name));
  if (body === undefined) return [];
  const heading = [title, file && `(${file})`].filter(Boolean).join(' ');
  return [heading === '' ? `- ${body}` : `- ${heading}: ${body}`];
}

function findAttribute(directive: string, name: string): string | undefined {
  const pattern = new RegExp(String.raw`[{ ]${name}="((?:[^"\\]|\\.){1,10000})"`);
  return pattern.exec(directive)?.[1]?.replace(/\\(["\\])/g, '$1');
}
