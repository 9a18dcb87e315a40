// Draws attention to questions: in the tab, to screen readers, and with notifications of the
// browser.
import { isTrusted } from '@aepkit/access/principal';
import { GUARDRAIL_SUBJECT } from '@aepkit/activity';
import { effect, signal } from '@preact/signals';

import { askCount, visible } from './format.js';
import { hasLoaded, type Question, questions, sessions } from './live.js';
import { go } from './route.js';
import { settings } from './settings.js';

/** Said to users of screen readers. It is about questions only, never about Events. */
export const spoken = signal('');

/**
 * Minimum time between two announcements to a screen reader. A question that comes sooner is not
 * announced.
 */
const MIN_SPEECH_MS = 5000;
/** Highest number that the icon of the tab can show. */
const MAX_ICON = 9;

/** Counts questions in the title and icon of the tab, and says when a new one comes. */
export function announceQuestions(): void {
  let known: ReadonlySet<string> | undefined;
  let spokenAt = 0;
  effect(() => {
    const waiting = questions.value;
    const { length } = waiting;
    document.title = length === 0 ? 'aepkit' : `${askCount(length)} · aepkit`;
    const icon = length === 0 ? 'icon' : `icon-${Math.min(MAX_ICON, length)}`;
    document.querySelector('link[rel=icon]')?.setAttribute('href', `assets/${icon}.svg`);
    if (!hasLoaded.value) return;
    // Clear the text when a question ends. A screen reader speaks only if the text changes, and the
    // same session may ask again.
    if (length < (known?.size ?? 0)) spoken.value = '';
    // Questions that waited before the page was opened are not news.
    const added = waiting.filter(({ event }) => known !== undefined && !known.has(event));
    known = new Set(waiting.map(({ event }) => event));
    const [first] = added;
    if (first === undefined) return;
    if (Date.now() - spokenAt >= MIN_SPEECH_MS) {
      spokenAt = Date.now();
      spoken.value = added.length === 1 ? describeAsker(first) : askCount(length);
    }
    if (settings.peek().notify && !document.hasFocus()) {
      for (const question of added) notify(question);
    }
  });
}

function describeAsker({ name, kind, tool }: Question): string {
  return `${visible(name)} ${kind === 'other' && tool === GUARDRAIL_SUBJECT ? 'is paused' : 'asks you'}`;
}

function notify(question: Question): void {
  const { sessionId, text, tool, event } = question;
  if (!isTrusted(sessions.peek().get(sessionId)?.sender ?? '')) return;
  try {
    // All tabs use the same tag, so the browser shows the notification once.
    const notification = new Notification(describeAsker(question), {
      body: visible(text ?? tool ?? ''),
      tag: event,
      icon: 'assets/icon.svg',
    });
    notification.onclick = () => {
      focus();
      go('./');
      notification.close();
    };
  } catch {
    // On phones, the constructor is missing or throws.
  }
}
