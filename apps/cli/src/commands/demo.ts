import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

import { Command, Option } from '@commander-js/extra-typings';

import type { FlagsOf } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { URL_FLAG, whole } from '../flags.js';
import { request } from '../request.js';
import { say } from '../terminal.js';
import { demoAccepts } from './demo-accepts.js';

/** The recorded sessions in the order of the recording. */
const SCENARIOS = ['success', 'failure', 'approved', 'denied'];

/** `aep demo`. */
export const demoCommand = new Command('demo')
  .description('Play recorded sessions of an agent, to try aepkit.')
  .addOption(new Option('--scenario <name>', 'Recording to play').choices([...SCENARIOS, 'all']).default('all'))
  .option('--pace <ms>', 'Time between hook calls in milliseconds', whole, 300)
  .option('--accepts', 'Play an agent that asks questions and obeys commands instead, to try aep inbox, respond, cancel, pause and resume')
  .option('--token-file <file>', 'With --accepts: file with a token that has the scope control (default: the key of your own collector, or AEP_TOKEN)')
  .option(...URL_FLAG)
  .addHelpText('after', '\nExamples: aep demo --scenario approved --pace 1000\n          aep demo --accepts');
demoCommand.action((flags) => (flags.accepts === true ? demoAccepts(flags) : demo(flags)));

/** Plays recorded hook calls of Claude Code. Each session gets a new id. */
async function demo({ scenario, pace, url }: FlagsOf<typeof demoCommand>): Promise<void> {
  const endpoint = await findEndpoint({ url });
  const recording = await readFile(new URL(import.meta.resolve('@aepkit/adapter-claude-code/recordings/sessions.jsonl')), 'utf8');
  const payloads = recording.trim().split('\n').map((line) => (JSON.parse(line) as { payload: { session_id: string } }).payload);
  const sessions = [...Map.groupBy(payloads, (payload) => payload.session_id).values()];
  for (const name of scenario === 'all' ? SCENARIOS : [scenario]) {
    const session = randomUUID();
    say(`playing ${name}: session ${session}`);
    for (const payload of sessions[SCENARIOS.indexOf(name)] ?? []) {
      await request(endpoint, 'hooks/claude-code', { method: 'POST', json: { ...payload, session_id: session }, missing: 'does not accept hook calls' });
      await sleep(pace);
    }
  }
}
