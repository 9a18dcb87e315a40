import { buildEvent } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { HookLevels } from '../../../src/live/transcripts/hook-levels.js';

const at = (seconds: number) => new Date(seconds * 1000).toISOString();

it.each([
  ['before the first hook call', 0, 'run.started', 'full'],
  ['during the session', 150, 'run.started', 'metadata'],
  ['just after its end', 201, 'run.started', 'metadata'],
  ['after its end', 250, 'run.started', 'full'],
  ['after its end', 250, 'x.aepkit.session.named', 'metadata'],
  ['once hooks have resumed it', 350, 'run.started', 'metadata'],
  ['after its second end', 450, 'run.started', 'full'],
])('%s, at %i s, an imported %s has the level %s', (_, seconds, type, level) => {
  const levels = new HookLevels();
  levels.add(buildEvent({ type: 'session.started', time: at(100), capture: 'metadata' }));
  levels.add(buildEvent({ type: 'session.ended', time: at(200), capture: 'metadata' }));
  levels.add(buildEvent({ type: 'session.started', time: at(300), capture: 'metadata' }));
  levels.add(buildEvent({ type: 'x.codex.session.ended', time: at(400), capture: 'metadata' }));
  const event = buildEvent({ type, time: at(seconds), capture: 'full', data: { prompt: 'Go' } });
  expect(levels.limit(event).capture).toBe(level);
});
