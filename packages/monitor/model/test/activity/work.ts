import type { AepEvent, JsonObject } from '@aepkit/envelope';

import {
  buildActivity,
  type Call,
  type Commit,
  type SessionActivity,
  type Turn,
} from '../../src/activity/index.js';
import { SOURCE, writer } from './events.js';

/** What an agent does: the Events of a call or of the edge of a turn, without their run. */
export type Action = readonly (readonly [type: string, data?: JsonObject])[];

const FOLDER = '/home/dev/shop';
export const NEXT_TURN: Action = [['run.finished'], ['run.started']];

export function call(name: string, args: JsonObject, end: string, data: JsonObject): Action {
  const tool = { name };
  return [
    ['tool.requested', { tool, args }],
    [end, { tool, ...data }],
  ];
}

/** A command as Claude Code reports it. */
export function run(command: string, stdout = '', exitCode = 0): Action {
  return exitCode === 0
    ? call('Bash', { command }, 'tool.completed', { result: { stdout, stderr: '' } })
    : call('Bash', { command }, 'tool.failed', {
        error: { message: `Exit code ${exitCode}\n${stdout}` },
      });
}

export function edit(path: string): Action {
  const args = { file_path: path, old_string: 'a', new_string: 'b' };
  return call('Edit', args, 'tool.completed', { result: 'ok' });
}

export function create(path: string): Action {
  const result = 'File created successfully';
  return call('Write', { file_path: path, content: 'a\n' }, 'tool.completed', { result });
}

/** Returns the Events of a session that does these things, a second apart. */
export function toEvents(actions: readonly Action[]): AepEvent[] {
  const event = writer();
  const events = [event('session.started', { data: { cwd: FOLDER } })];
  let turn = 0;
  let id = '';
  const all: Action = [['run.started'], ...actions.flat(), ['run.finished']];
  for (const [type, data = {}] of all) {
    if (type === 'run.started') turn += 1;
    if (type === 'tool.requested') id = `c${events.length}`;
    const tool = type.includes('tool.') && { tool: { ...(data.tool as object), call_id: id } };
    events.push(event(type, { run: `r${turn}`, data: { ...data, ...tool } }));
  }
  return events;
}

export interface Played {
  readonly activity: SessionActivity;
  readonly turns: readonly Turn[];
  readonly calls: readonly Call[];
  readonly commits: readonly Commit[];
}

/** Reads Events in the order of the list, whatever their times. */
export function read(events: readonly AepEvent[]): Played {
  const turns: Turn[] = [];
  const calls: Call[] = [];
  const commits: Commit[] = [];
  const ordered = events.map((event, seq) => ({ ...event, seq }));
  const activity = buildActivity(SOURCE, 's', ordered, ({ kind, row }) => {
    if (kind === 'turn') turns[row.number - 1] = row;
    if (kind === 'call') calls[row.number - 1] = row;
    if (kind === 'commit') commits.push(row);
    if (kind === 'correction') Object.assign(calls[row.number - 1] ?? {}, row);
  });
  return { activity, turns, calls, commits };
}

export const play = (...actions: readonly Action[]): Played => read(toEvents(actions));
