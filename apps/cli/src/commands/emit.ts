import { createReadStream } from 'node:fs';

import { HttpEmitError, HttpEmitter } from '@aepkit/binding-http/client';
import { AEP_VERSION, type AepEvent, createId, EnvelopeError, isAgentScoped, isForeignEmitter, sourceUri, type WireEvent, wireEvent } from '@aepkit/envelope';
import { checkEmission } from '@aepkit/taxonomy';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf } from '../command.js';
import { causeOf, findEndpoint, notReached } from '../endpoint.js';
import { eventIssues, issueText, unknownMembers } from '../event-issues.js';
import { severityFlag, URL_FLAG, whole } from '../flags.js';
import { readLines } from '../logs/read-lines.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep emit`. */
export const emitCommand = new Command('emit')
  .description('Send one Event made from flags, or a file of Events.')
  .argument('[file]', 'File of Events (JSONL), or - for standard input')
  .option('--type <type>', 'Type of the Event, such as progress.status')
  .option('--session <session>', 'Id of its session')
  .option('--agent <agent>', 'Name of the agent that reports it', 'aep-cli')
  .option('--subject <subject>', 'Its subject, such as the name of a tool')
  .option('--run <run>', 'Id of its turn')
  .option('--severity <level>', 'Its severity: debug, info, notice, warning, error or critical')
  .option('--data <json>', 'Its payload, a JSON object')
  .option('--seq <n>', 'Its number in the session (default: 0)', whole)
  .option('--epoch <n>', 'Epoch of that number (default: the time in milliseconds, so that each call starts a new epoch)', whole)
  .option('--strict', 'Send nothing that aep validate would report (default: warn, and send it)')
  .option('--dry-run', 'Print the Events instead of sending them')
  .option(...URL_FLAG)
  .addHelpText('after', '\nExample: aep emit --type progress.status --session s1 --data \'{"phase":"build"}\'');
emitCommand.action(emit);

type EmitOptions = FlagsOf<typeof emitCommand>;

/** Number of Events in one request. */
const BATCH = 500;
/** Maximum number of invalid Events that are reported separately. */
const MAX_WARNED = 20;

/** Sends the Event that the flags describe, or the Events of a file unchanged. */
async function emit(file: string | undefined, options: EmitOptions): Promise<void> {
  if ((file === undefined) === (options.type === undefined)) throw new CliError('name a file of Events, or use --type to send one Event', EXIT.usage);
  const batches = file === undefined ? [[eventOf(options)]] : readBatches(file, options.strict === true);
  if (options.dryRun === true) {
    for await (const batch of batches) for (const { json } of batch) await print(json);
    return;
  }
  const endpoint = await findEndpoint(options);
  const emitter = new HttpEmitter({
    url: new URL('events', endpoint.url),
    ...(endpoint.token === undefined ? {} : { token: endpoint.token }),
    maxAttempts: 4,
  });
  let sent = 0;
  try {
    for await (const batch of batches) sent += (await emitter.send(batch)).accepted;
  } catch (error) {
    // Report how many Events were accepted, so that you can continue after them.
    if (error instanceof HttpEmitError) sent += error.accepted;
    const before = `${sent} Events were accepted before the error`;
    if (error instanceof HttpEmitError && error.code === 'network' && error.status === undefined) {
      const nobody = notReached(endpoint.url, causeOf(error.cause));
      throw new CliError(file === undefined ? nobody : `${before}: ${nobody}`);
    }
    if (error instanceof HttpEmitError) throw new CliError(`${error.message} (${error.code}). ${before}`);
    if (error instanceof CliError) throw new CliError(`${error.message}. ${before}`, error.exitCode);
    throw error;
  }
  say(`${sent} accepted`);
}

function eventOf(options: EmitOptions): WireEvent {
  const { type = '', session, agent, subject, run, severity } = options;
  const positioned = !isAgentScoped(type) && !isForeignEmitter(type);
  const event: Record<string, unknown> = {
    aep: AEP_VERSION,
    id: createId(),
    type,
    ...(subject === undefined ? {} : { subject }),
    time: new Date().toISOString(),
    source: sourceUri({ host: 'localhost', agent, ...(isAgentScoped(type) || session === undefined ? {} : { session }) }),
    agent,
    ...(session === undefined ? {} : { session }),
    ...(run === undefined ? {} : { run }),
    // No counter survives the end of this command, so each run starts a new epoch (AEP-0001 §7.1).
    ...(positioned ? { seq: options.seq ?? 0, epoch: options.epoch ?? Date.now() } : {}),
    ...(severity === undefined ? {} : { severity: severityFlag(severity) }),
    ...(options.data === undefined ? {} : { data: parseData(options.data) }),
  };
  let wire: WireEvent;
  try {
    wire = wireEvent(event as unknown as AepEvent);
  } catch (error) {
    if (error instanceof EnvelopeError) throw new CliError(error.message, EXIT.usage);
    throw error;
  }
  const [refused] = checkEmission(wire.event).filter(({ severity: level }) => level === 'error');
  if (refused !== undefined) throw new CliError(refused.message, EXIT.usage);
  const words = problemsOf(wire.event);
  words.push(...unknownMembers(wire.event).map((path) => `unknown-member at ${path}: the schema of ${type} does not list it`));
  if (words.length > 0 && options.strict === true) throw new CliError(`${words.join('; ')}. Nothing was sent`);
  for (const text of words) say(escapeText(`aep: warning: ${text}`));
  return wire;
}

/** Returns the problems that `aep validate` would report. Endpoints accept such Events, because they only check the envelope (AEP-0003 §3.2). */
function problemsOf(event: AepEvent): string[] {
  return eventIssues(event).map(issueText);
}

function parseData(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new CliError('--data must be JSON', EXIT.usage);
  }
}

async function* readBatches(file: string, strict: boolean): AsyncGenerator<WireEvent[]> {
  const input = file === '-' ? process.stdin : createReadStream(file);
  let batch: WireEvent[] = [];
  let first = 1;
  let faulty = 0;
  for await (const line of readLines(input, file)) {
    if (line.type === 'blank' || line.type === 'mark') continue;
    if (line.type === 'bad') throw new CliError(`${file}:${line.number}: ${line.message}. Lines from ${first} on were not sent`);
    const words = problemsOf(line.event.event);
    if (words.length > 0) {
      const text = `${file}:${line.number}: ${words.join('; ')}`;
      if (strict) throw new CliError(`${text}. Lines from ${first} on were not sent`);
      faulty += 1;
      if (faulty <= MAX_WARNED) say(escapeText(`aep: warning: ${text}`));
    }
    batch.push(line.event);
    if (batch.length === BATCH) {
      yield batch;
      batch = [];
      first = line.number + 1;
    }
  }
  if (faulty > MAX_WARNED) say(`aep: warning: ${faulty - MAX_WARNED} more invalid Events. To list them, run: aep validate`);
  if (batch.length > 0) yield batch;
}
