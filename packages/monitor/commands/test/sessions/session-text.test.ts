import { clip, clipOrPad } from '@aepkit/commands';
import { createTestHost } from '@aepkit/commands/testing';
import { buildActivity, toOverview } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import { buildEvent } from '@aepkit/testkit';
import stringWidth from 'string-width';
import { expect, it } from 'vitest';

import { sessionTable, teamColumns } from '../../src/sessions/session-text.js';
import { createContext } from '../support.js';

const context = createContext(createTestHost());
const NOW = Date.UTC(2026, 0, 1, 12);

function session(name: string): Session {
  const event = buildEvent({
    type: 'run.started',
    data: { prompt: 'Add a test' },
    capture: 'redacted',
    time: new Date(NOW - 5000).toISOString(),
  });
  return {
    ...toOverview(buildActivity(event.source, event.session ?? '', [event]), NOW),
    sessionId: 1,
    sender: 'owner',
    lastType: 'run.finished',
    pinned: false,
    seenAt: 0,
    name,
  };
}

it('the list of sessions keeps columns in line for Chinese names, emoji and combining accents, and escapes control characters', async () => {
  const { lines } = await sessionTable(
    context,
    ['reviewer', '代码审查', 'レビュー担当の長い名前です', 'cafe\u0301 👩‍👩‍👧', 's\u001b[2J'].map(
      session,
    ),
    { now: NOW },
  );
  const starts = lines.map((line) => stringWidth(line.slice(0, line.indexOf('Working'))));
  expect(new Set(starts).size).toBe(1);
  expect(lines[0]).toMatch(/^1 +reviewer +a1 +Working/);
  expect(lines.join('')).not.toContain('\u001b');
});

it('the list of sessions does not treat localhost as another machine', async () => {
  const text = async (...hosts: string[]) => {
    const sessions = hosts.map((host) => ({ ...session('shop'), source: `aep://${host}/a` }));
    return (await sessionTable(context, sessions, { now: NOW })).lines.join();
  };
  expect(await text('localhost', 'laptop')).not.toMatch(/localhost|laptop/);
  expect(await text('server', 'laptop')).toMatch(/server.*laptop/);
});

it('long text is cut between characters', () => {
  expect(clip('代码审查', 5)).toBe('代码…');
  expect(clipOrPad('ab', 4)).toBe('ab  ');
});

it.each([
  ['local:agents', []],
  ['anonymous', ['MACHINE']],
  ['anonymous@kim-laptop', ['SENDER', 'MACHINE']],
  ['kim-laptop', ['SENDER', 'MACHINE']],
])('beside your own session, one from %s on another host adds the columns %j', (sender, added) => {
  const mine = { ...session('mine'), source: 'aep://desk/agent/a' };
  const other = { ...mine, sender, source: 'aep://laptop/agent/a' };
  expect(teamColumns([mine, other]).map(({ heading }) => heading)).toEqual(added);
});
