import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

import { EXAMPLE_AGENT, findExampleRecording } from '@aepkit/agents/example';
import { findEndpoint, type FlagsOf, nonNegative, URL_FLAG } from '@aepkit/commands';
import { Command, Option } from '@commander-js/extra-typings';

import { request } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { playInteractiveAgent } from './demo-agent.js';

/** The recorded sessions in the order of the recording. */
const SCENARIOS = ['success', 'failure', 'approved', 'denied'];

/** `aep demo`. */
export function demoCommand(context: MonitorContext) {
  const command = new Command('demo')
    .description('Play recorded sessions of an agent, to try aepkit.')
    .addOption(
      new Option('--scenario <name>', 'Recording to play')
        .choices([...SCENARIOS, 'all'])
        .default('all'),
    )
    .option('--pace <ms>', 'Time between hook calls in milliseconds', nonNegative, 300)
    .option(
      '--accepts',
      'Play an agent that asks questions and obeys commands instead, to try aep inbox, respond, cancel, pause and resume',
    )
    .option(
      '--token-file <file>',
      'With --accepts: file with a token that has the scope control (default: AEP_TOKEN, or the owner token of your collector)',
    )
    .option(...URL_FLAG)
    .addHelpText(
      'after',
      '\nExamples: aep demo --scenario approved --pace 1000\n          aep demo --accepts',
    );
  command.action((flags) =>
    flags.accepts === true ? playInteractiveAgent(context, flags) : playRecordings(context, flags),
  );
  return command;
}

/** Plays recorded hook calls of an agent. Each session gets a new id. */
async function playRecordings(
  context: MonitorContext,
  { scenario, pace, url }: FlagsOf<typeof demoCommand>,
): Promise<void> {
  const endpoint = await findEndpoint(context, { url });
  const sessions = await readRecordedSessions();
  for (const name of scenario === 'all' ? SCENARIOS : [scenario]) {
    const session = randomUUID();
    context.say(`playing ${name}: session ${session}`);
    for (const payload of sessions[SCENARIOS.indexOf(name)] ?? []) {
      await request(context, endpoint, `hooks/${EXAMPLE_AGENT.name}`, {
        method: 'POST',
        json: { ...payload, session_id: session },
        missing: 'does not accept hook calls',
      });
      await sleep(pace);
    }
  }
}

/** Returns the payloads of the recorded hook calls, with one list for each session. */
async function readRecordedSessions(): Promise<object[][]> {
  const recording = await readFile(findExampleRecording(), 'utf8');
  const lines = recording.trim().split('\n');
  const payloads = lines.map(
    (line) => (JSON.parse(line) as { payload: { session_id: string } }).payload,
  );
  return [...Map.groupBy(payloads, (payload) => payload.session_id).values()];
}
