// Sender names and the person filter, for monitors with more than one sender.
import {
  ANONYMOUS,
  findDeliverer,
  LOCAL_PROGRAMS,
  OWNER,
  UNKNOWN,
} from '@aepkit/access/internal/principal';
import type { SenderInfo } from '@aepkit/model/api';
import { isOwnSender } from '@aepkit/model/api/client';
import { signal } from '@preact/signals';

import { changePreferences, preferences } from './preferences.js';
import { api } from './source.js';

const LABELS = new Map([
  [OWNER, 'the owner'],
  [UNKNOWN, 'an unknown sender'],
  ['plugin:follow', 'a log file'],
  [LOCAL_PROGRAMS, 'a local program'],
  ['plugin:uplink', 'your team'],
  ['plugin:upstream', 'an upstream'],
]);

const senders = signal<readonly SenderInfo[]>([]);
/** Senders that were already looked up, including revoked tokens, which are never listed. */
const resolvedSenders = new Set<string | null>();

/** Reloads the list of senders, unless all of these have already been looked up. */
export async function loadPeople(senderIds: readonly (string | null)[]): Promise<void> {
  if (senders.value.length > 0 && senderIds.every((sender) => resolvedSenders.has(sender))) return;
  senders.value = (await api.call('GET /api/senders')).senders;
  for (const sender of senderIds) resolvedSenders.add(sender);
}

/**
 * Returns the name to show beside a session or decision, or undefined if it would add nothing, as
 * with the owner of a monitor that has no tokens.
 */
export function labelSender(sender: string): string | undefined {
  const hasTokens = senders.value.some(
    (each) => !LABELS.has(each.sender) && !isAnonymous(each.sender),
  );
  return sender === UNKNOWN || (sender === OWNER && !hasTokens) ? undefined : nameSender(sender);
}

function isAnonymous(sender: string): boolean {
  return sender.split('@', 1)[0] === ANONYMOUS;
}

/** Returns the name of the person behind a sender, falling back to a description. */
export function nameSender(sender: string): string {
  if (isAnonymous(sender)) {
    const deliverer = findDeliverer(sender);
    return deliverer === sender ? ANONYMOUS : `${ANONYMOUS} at ${deliverer}`;
  }
  return (
    LABELS.get(sender) ?? senders.value.find((each) => each.sender === sender)?.person ?? sender
  );
}

/** Returns a phrase like `sent by kim (kim-laptop)`, or undefined if the sender has no label. */
export function describeSender(sender: string): string | undefined {
  const name = labelSender(sender);
  if (name === undefined) return undefined;
  if (isAnonymous(sender)) return `sent ${name.replace(ANONYMOUS, 'anonymously')}`;
  return name === sender || LABELS.has(sender) ? `sent by ${name}` : `sent by ${name} (${sender})`;
}

/** Filters every view by person. It's hidden if there's only one. */
export function PersonFilter() {
  const selectedPerson = preferences.value.person;
  const withSessions = senders.value.filter(({ sessions }) => sessions > 0);
  const people = new Set(withSessions.map(({ sender, person }) => person ?? sender));
  const isAlone = people.size < 2 || withSessions.every(({ sender }) => isOwnSender(sender));
  if (selectedPerson !== '') people.add(selectedPerson);
  else if (isAlone) return null;

  return (
    <select
      class="field"
      aria-label="Show the sessions of"
      value={selectedPerson}
      onChange={({ currentTarget }) => changePreferences({ person: currentTarget.value })}
    >
      <option value="">Everyone</option>
      {[...people].sort().map((person) => (
        <option key={person} value={person}>
          {nameSender(person).replace(/^(?:the|an) /, '')}
        </option>
      ))}
    </select>
  );
}
