// Strips markup that models write for the agent's UI rather than for the user.
import { vendorName } from '@aepkit/model/activity/vendor-events';
import { ownString } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';

const MAY_HAVE_MARKUP = /::[a-z]|<(?:think|oai-mem-citation|proposed_plan)>|[\uE200【]/;
const FENCE = /^\s*(`{3,}|~{3,})/;
/** For example `::git-commit{cwd="/srv/shop"}`, which the Codex app renders as a button. */
const DIRECTIVE = /^::[a-z][\w-]*\{(?:[\w-]+=.*)?\}\s*$/;
/** Blocks that are dropped entirely if they open at the start of a line. */
const HIDDEN_BLOCK = /^<(think|oai-mem-citation)>/;
const PLAN_TAG = /^<\/?proposed_plan>\s*$/;
/** Citations of search results are delimited by private-use characters. */
const WEB_CITATION = / ?\uE200[^\uE200\uE201]{0,500}\uE201/g;
const FILE_CITATION = / ?【F:([^†【】]{1,500})†L(\d+)[^【】]{0,20}】/g;

export function withoutAnswerMarkup(event: HookEvent): HookEvent {
  const field = vendorName(event.type) === 'message.replied' ? 'text' : 'summary';
  const text = ownString(event.data, field);
  if (text === undefined || !MAY_HAVE_MARKUP.test(text)) return event;
  return { ...event, data: { ...event.data, [field]: removeMarkup(text) } };
}

/** Leaves code blocks alone, since an answer may be discussing such markup. */
function removeMarkup(text: string): string {
  const lines: string[] = [];
  let fence: string | undefined;
  /** The lines of a hidden block are only dropped once it's closed. */
  let block: { readonly end: string; readonly at: number } | undefined;
  for (const line of text.split('\n')) {
    const tag = fence === undefined ? HIDDEN_BLOCK.exec(line)?.[1] : undefined;
    if (tag !== undefined) block ??= { end: `</${tag}>`, at: lines.length };
    if (block !== undefined && line.includes(block.end)) {
      lines.splice(block.at, Infinity, line.slice(line.indexOf(block.end) + block.end.length));
      block = undefined;
      fence = undefined;
      continue;
    }
    lines.push(...(fence === undefined ? toPlainLines(line) : [line]));
    fence = nextFence(fence, line);
  }
  const plain = lines.join('\n');
  return plain === text ? text : plain.trim();
}

/** Returns the fence of the code block that's still open after this line, if any. */
function nextFence(open: string | undefined, line: string): string | undefined {
  const marker = FENCE.exec(line)?.[1];
  if (open === undefined) return marker;
  return marker?.startsWith(open) === true && line.trim() === marker ? undefined : open;
}

function toPlainLines(line: string): readonly string[] {
  if (PLAN_TAG.test(line)) return [];
  if (!DIRECTIVE.test(line)) {
    return [line.replace(WEB_CITATION, '').replace(FILE_CITATION, ' ($1:$2)')];
  }
  // Review findings are directives too, and their text appears nowhere else.
  const [title, body, file] = ['title', 'body', 'file'].map((name) => findAttribute(line, name));
  if (body === undefined) return [];
  const heading = [title, file && `(${file})`].filter(Boolean).join(' ');
  return [heading === '' ? `- ${body}` : `- ${heading}: ${body}`];
}

function findAttribute(directive: string, name: string): string | undefined {
  const pattern = new RegExp(String.raw`[{ ]${name}="((?:[^"\\]|\\.){1,10000})"`);
  return pattern.exec(directive)?.[1]?.replace(/\\(["\\])/g, '$1');
}
