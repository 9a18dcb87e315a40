import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { Command, Option } from '@commander-js/extra-typings';

import type { FlagsOf } from '../command.js';
import { fetchJson, findEndpoint } from '../endpoint.js';
import { URL_FLAG, whole } from '../flags.js';
import { say } from '../terminal.js';
import { demoAccepts } from './demo-accepts.js';

/** `aep demo`. */
export const demoCommand = new Command('demo')
  .description('Play recorded sessions of an agent, to try aepkit.')
  .addOption(new Option('--scenario <name>', 'Recording to play').choices(['success', 'failure', 'approved', 'denied', 'all']).default('all'))
  .option('--pace <ms>', 'Time between hook calls in milliseconds', whole, 300)
  .option('--accepts', 'Play an agent that asks questions and obeys commands instead, to try aep inbox, respond, cancel, pause and resume')
  .option('--token-file <file>', 'With --accepts: file with a token that has the scope control (default: the key of your own collector, or AEP_TOKEN)')
  .option(...URL_FLAG)
  .addHelpText('after', '\nExamples: aep demo --scenario approved --pace 1000\n          aep demo --accepts');
demoCommand.action((flags) => (flags.accepts === true ? demoAccepts(flags) : demo(flags)));

type DemoOptions = FlagsOf<typeof demoCommand>;

interface Recorded {
  readonly hook: string;
  readonly payload: Record<string, unknown>;
}

/** The recorded sessions in the order of the recording. */
const SCENARIOS = ['success', 'failure', 'approved', 'denied'];

/** Plays recorded hook calls of Claude Code. Each session gets a new id. */
async function demo(options: DemoOptions): Promise<void> {
  const endpoint = await findEndpoint(options);
  const recordings = await readRecordings();
  for (const [index, calls] of recordings.entries()) {
    const scenario = SCENARIOS[index] ?? `session ${index + 1}`;
    if (options.scenario !== 'all' && options.scenario !== scenario) continue;
    const session = randomUUID();
    say(`playing ${scenario}: session ${session}`);
    for (const [position, { payload }] of calls.entries()) {
      if (position > 0 && options.pace > 0) await pause(options.pace);
      await fetchJson(endpoint, 'hooks/claude-code', {
        missing: 'does not accept hook calls',
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ ...payload, session_id: session }),
      });
    }
  }
}

async function readRecordings(): Promise<readonly (readonly Recorded[])[]> {
  const file = fileURLToPath(import.meta.resolve('@aepkit/adapter-claude-code/recordings/sessions.jsonl'));
  const sessions = new Map<unknown, Recorded[]>();
  for (const line of (await readFile(file, 'utf8')).trim().split('\n')) {
    const call = JSON.parse(line) as Recorded;
    const id = call.payload.session_id;
    const calls = sessions.get(id) ?? [];
    calls.push(call);
    sessions.set(id, calls);
  }
  return [...sessions.values()];
}
