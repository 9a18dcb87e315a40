import type { Principal } from '@aepkit/access';
import type { Routes } from '@aepkit/model/api';
import type { Input, Output } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';

import type { ApiCall } from '../api/index.js';

type Describe<Name extends keyof Routes> = (input: Input<Name>, result: Output<Name>) => string;
type AnyDescribe = (input: unknown, result: unknown) => string;

const DESCRIPTIONS: { readonly [Name in keyof Routes]?: Describe<Name> } = {
  'POST /api/browser-keys/codes': () => 'Created a link to pair a browser',
  'POST /api/browser-keys/phone-codes': () => 'Created a link to pair a phone',
  'POST /api/browser-keys': ({ body }, { id }) => `Added the browser key of ${body.name} (${id})`,
  'DELETE /api/browser-keys/{id}': ({ id }) => `Removed the browser key ${id}`,
  'POST /api/delete': (_input, { sessions }) => `Deleted ${formatCount(sessions, 'session')}`,
  'POST /api/prune': (_input, deleted) => describePrune(deleted),
  'DELETE /api/notices/{id}': ({ id }) => `Dismissed the notice ${id}`,
  'PUT /api/settings': ({ body }, { settings }) => {
    const changes = Object.entries(body).map(([key, value]) => {
      if (value === null) return `${key} to its default`;
      return `${key} to ${settings[key]?.isSecret === false ? String(value) : 'a new secret'}`;
    });
    return changes.length === 0 ? 'Changed no setting' : `Set ${changes.join(' and ')}`;
  },
  'PUT /api/tailscale': (_input, { url }) => `Let Tailscale serve aepkit at ${url ?? ''}`,
  'DELETE /api/tailscale': () => 'Stopped serving aepkit with Tailscale',
  'PUT /api/setup/service': () => 'Let aepkit start at login',
  'DELETE /api/setup/service': () => 'Turned off starting at login',
  'POST /api/setup/command': (_input, { file }) => `Installed the aep command at ${file}`,
  'POST /api/setup/agents/{agent}/connect': (_input, { agent }) => `Connected ${agent.title}`,
  'POST /api/setup/agents/{agent}/disconnect': (_input, { agent }) => `Disconnected ${agent.title}`,
  'POST /api/setup/agents/{agent}/hide': (_input, { agent }) =>
    `Hid aepkit's files from ${agent.title}`,
  'DELETE /api/setup/agents/{agent}/hide': (_input, { agent }) =>
    `Stopped hiding aepkit's files from ${agent.title}`,
  'PUT /api/setup/agents/{agent}/add-ons/{addOn}': ({ addOn }, { agent }) =>
    `Added the ${addOn} add-on to ${agent.title}`,
  'DELETE /api/setup/agents/{agent}/add-ons/{addOn}': ({ addOn }, { agent }) =>
    `Removed the ${addOn} add-on from ${agent.title}`,
  'POST /api/sessions/{sessionId}/replies': ({ sessionId }) =>
    `Sent a prompt to session ${sessionId}`,
  'POST /api/sessions/{sessionId}/end': ({ sessionId }) => `Ended session ${sessionId}`,
  'POST /api/senders/move': ({ body }, { sessions }) =>
    `Moved ${formatCount(sessions, 'session')} from ${body.from} to ${body.to}`,
  'POST /api/import': () => 'Started importing history',
  'DELETE /api/import': () => 'Stopped importing history',
  'POST /api/notifications/test': (_input, { results }) => {
    const failed = results.filter(({ error }) => error !== null).map(({ channel }) => channel);
    if (failed.length > 0) return `Failed to send a test notification to ${failed.join(', ')}`;
    return results.length === 0 ? 'Found no channel to test' : 'Sent a test notification';
  },
};

export function describePrune({ sessions, events }: Output<'POST /api/prune'>): string {
  const counts = `${formatCount(sessions, 'session')} (${formatCount(events, 'Event')})`;
  return `Deleted ${counts} by age or size`;
}

/** Describes a call for the audit log, or returns undefined if it shouldn't be logged. */
export function describeCall({ contract, input, result }: ApiCall): string | undefined {
  const describe = DESCRIPTIONS[contract.name as keyof Routes] as AnyDescribe | undefined;
  if (describe !== undefined) return describe(input, result);
  // A fallback, so no owner action goes unlogged. It omits the input, which may be secret.
  const isChange = contract.scope === 'owner' && contract.method !== 'GET';
  return isChange ? `Called ${contract.name}` : undefined;
}

export function describeCaller({ name, authenticated, tokenId }: Principal): string {
  if (!authenticated) return 'a new browser';
  if (name.startsWith('browser:')) return name.replace(':', ' ');
  return tokenId === undefined ? 'your terminal or a script' : `the token ${name}`;
}
