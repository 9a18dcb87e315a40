import { join } from 'node:path';

import type { AepEvent } from '@aepkit/envelope';
import { openSpool } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/internal';
import { launch } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { vi } from 'vitest';

import { SPOOL } from './support.js';

/** Result of a hook command that the agent does not notice. */
export const SILENT = { code: 0, stdout: '', stderr: '' };

/** Events of the recorded session in which a call was approved. */
export const APPROVED_STORY = [
  '0 session.started',
  '1 run.started',
  '2 tool.requested',
  '3 attention.requested',
  '4 attention.answered',
  '5 attention.resolved',
  '6 tool.completed',
  '7 run.finished',
  '8 x.claude-code.session.message_display',
  '9 session.ended',
];

/** Returns the Events that a monitor has of a session. */
export async function storedEvents(
  url: string,
  session: string,
  token?: string,
): Promise<AepEvent[]> {
  const response = await fetch(`${url}/stream?from=all&live=0`, {
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
  });
  const events = [...(await response.text()).matchAll(/^data: ?(.*)$/gm)].map(
    ([, json = '']) => JSON.parse(json) as AepEvent,
  );
  return events.filter((event) => event.session === session);
}

/** Returns positions and types of a session's Events, after the monitor has emptied a spool. */
export async function storyOf(url: string, session: string, spool: string): Promise<string[]> {
  await vi.waitUntil(() => !hasLines(spool), 60_000);
  return (await storedEvents(url, session)).map(({ seq, type }) => `${seq} ${type}`);
}

/** Returns the spool of a user for the monitor at a URL of this machine. */
export function spoolFor(home: string, url: string): string {
  return join(home, SPOOL, 'hooks', `local-${new URL(url).port}`);
}

/** Returns how many calls of Claude Code wait in a spool. */
export async function waitingIn(path: string): Promise<number> {
  return (await (await openSpool({ path })).linesByLabel()).get('claude-code') ?? 0;
}

/**
 * Runs an installed hook as Cursor does, with a here-document. Returns its exit code and output.
 */
export async function runCommandLine(home: string, command: string, payload: object, env = {}) {
  const line = `${command} <<'END'\n${JSON.stringify(payload)}\nEND`;
  const { code, stdout } = await launch('sh', { args: ['-c', line], env: cleanEnv(home, env) })
    .exit;
  return [code, stdout];
}
