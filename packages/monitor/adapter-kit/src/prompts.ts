// Agents report more than the words of a person as a prompt. This file tells the two apart.
import { vendorEvent } from '@aepkit/activity/vendor-events';

import type { HookEvent } from './hook-event.js';
import { UNANNOUNCED } from './run-events.js';

/** The line in the terminal for a note from aepkit. */
export const NOTE_SUMMARY = 'Note from aepkit';
/** The words with which a model gets such a note. They must say where it comes from. */
export const NOTE_INTRODUCTION = 'This note was sent through aepkit, not typed in this terminal:';

/** Tags in which an editor tells the agent about open files and selected lines. */
const EDITOR_TAGS = ['ide_opened_file', 'ide_selection'];

/** Claude Code wraps a long paste in these, each on a line of its own. */
const PASTE_TAG = /^<pasted_content id="\w{1,32}">\n|\n<\/pasted_content id="\w{1,32}">$/gm;

/** The editor extension of Codex puts its context between these two headings. */
const EDITOR_HEADING = '# Context from my IDE setup:';
const REQUEST_HEADING = '\n## My request for Codex:';

/**
 * Returns the start of a turn. An editor's context and the tags around a paste are left out. If the
 * prompt is the notice of a background task, `trigger` is `agent`, and the text says so.
 */
export function promptEvent(text: string | undefined): HookEvent {
  if (text?.trimStart().startsWith('<task-notification>') === true) {
    const summary = /<summary>([^<]*)<\/summary>/.exec(text)?.[1];
    return summary === NOTE_SUMMARY ? noteEvent(text) : noticeEvent(summary);
  }
  const prompt = text === undefined ? undefined : removeMarkup(text);
  return { type: 'run.started', data: { trigger: 'user', prompt } };
}

/** Returns the start of a turn that only the transcript shows, because no hook reports it. */
export function unannouncedPromptEvent(text: string): HookEvent {
  return { ...promptEvent(text), subject: UNANNOUNCED };
}

/** Returns the Event for a prompt that the agent has taken in the middle of a turn. */
export function addedPromptEvent(agent: string, text: string): HookEvent {
  const data = { text: removeMarkup(text) };
  return { ...vendorEvent(agent, 'message.submitted', data), isContent: true };
}

/** Returns the start of a turn that the notice of a background task has caused. */
export function noticeEvent(text = ''): HookEvent {
  const heading = 'Notice from a background task';
  const summary = text.trim();
  const prompt = summary === '' ? heading : `${heading}: ${summary}`;
  return { type: 'run.started', data: { trigger: 'agent', prompt } };
}

function noteEvent(text: string): HookEvent {
  const words = text.split(NOTE_INTRODUCTION).slice(1).join(NOTE_INTRODUCTION);
  const note = words
    .trim()
    .replace(/<\/system-reminder>$/, '')
    .trimEnd();
  return { type: 'run.started', data: { trigger: 'user', prompt: `Your note: ${note}` } };
}

function removeMarkup(text: string): string {
  const typed = removeEditorContext(text);
  const unwrapped = typed.replace(PASTE_TAG, '');
  return unwrapped === typed ? typed : unwrapped.trim();
}

/** If nothing follows the context, or its end is missing, the text stays as it is. */
function removeEditorContext(text: string): string {
  const typed = text.startsWith(EDITOR_HEADING) ? cutHeadings(text) : cutTags(text);
  return typed === text || typed.trim() === '' ? text : typed.trim();
}

function cutHeadings(text: string): string {
  const at = text.indexOf(REQUEST_HEADING);
  return at < 0 ? text : text.slice(at + REQUEST_HEADING.length);
}

function cutTags(text: string): string {
  let rest = text;
  for (;;) {
    const block = rest.trimStart();
    const tag = EDITOR_TAGS.find((name) => block.startsWith(`<${name}>`));
    if (tag === undefined) return rest;

    const end = `</${tag}>`;
    const at = block.indexOf(end);
    if (at < 0) return rest;
    rest = block.slice(at + end.length);
  }
}
