import { formatCount } from '@aepkit/activity';
import { HttpEmitError, HttpEmitter } from '@aepkit/binding-http/client';
import { readLines } from '@aepkit/binding-jsonl/logs';
import {
  AEP_VERSION,
  type AepEvent,
  createId,
  EnvelopeError,
  isAgentScoped,
  isForeignEmitter,
  SEVERITIES,
  sourceUri,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
import { checkEmission } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';
import { Command, Option } from '@commander-js/extra-typings';

import { inBatches } from '../batches.js';
import { CliError, EXIT, type FlagsOf, jsonObjectFlag, nonNegative, URL_FLAG } from '../command.js';
import { findEndpoint, sendErrorText, toRoute } from '../endpoint.js';
import { toCliError } from '../errors.js';
import { eventIssues, issueText, unknownMembers } from '../event-text.js';
import { print, say } from '../terminal.js';

/** `aep emit`. */
export const emitCommand = new Command('emit')
  .description('Send one Event made from flags, or a file of Events.')
  .argument('[file]', 'File of Events (JSONL), or - for standard input')
  .option('--type <type>', 'Type of the Event, such as progress.status')
  .option('--session <session>', 'Id of its session')
  .option('--agent <agent>', 'Name of the agent that reports it', 'aep-cli')
  .option('--subject <subject>', 'Its subject, such as the name of a tool')
  .option('--run <run>', 'Id of its turn')
  .addOption(new Option('--severity <level>', 'Its severity').choices(SEVERITIES))
  .option('--data <json>', 'Its payload, a JSON object')
  .option('--seq <n>', 'Its number in the session (default: 0)', nonNegative)
  .option(
    '--epoch <n>',
    'Epoch of that number (default: the time in milliseconds, so that each call starts a new epoch)',
    nonNegative,
  )
  .option('--strict', 'Send nothing that aep validate would report (default: warn, and send it)')
  .option('--dry-run', 'Print the Events instead of sending them')
  .option(...URL_FLAG)
  .addHelpText(
    'after',
    '\nExample: aep emit --type progress.status --session s1 --data \'{"phase":"build"}\'',
  );
emitCommand.action(emit);

type EmitFlags = FlagsOf<typeof emitCommand>;

/** Number of Events in one request. */
const BATCH_EVENTS = 500;
/** Maximum number of invalid Events that are reported separately. */
const MAX_WARNED = 20;

/** Sends the Event that the flags describe, or the Events of a file unchanged. */
async function emit(file: string | undefined, flags: EmitFlags): Promise<void> {
  if ((file === undefined) === (flags.type === undefined)) {
    throw new CliError('name a file of Events, or use --type to send one Event', EXIT.usage);
  }
  const batches =
    file === undefined ? [[createEvent(flags)]] : inBatches(readEvents(file, flags), BATCH_EVENTS);
  if (flags.dryRun === true) {
    for await (const batch of batches) await print(batch.map(({ json }) => json));
    return;
  }

  const endpoint = await findEndpoint(flags);
  const emitter = new HttpEmitter({ ...toRoute(endpoint, 'events'), maxAttempts: 4 });
  let sent = 0;
  try {
    for await (const batch of batches) sent += (await emitter.send(batch)).accepted;
  } catch (error) {
    // Report how many Events were accepted, so that you can continue after them.
    if (error instanceof HttpEmitError) sent += error.accepted;
    const before = sent === 0 ? '' : `. ${formatCount(sent, 'Event')} accepted before the error`;
    if (error instanceof HttpEmitError) throw new CliError(sendErrorText(endpoint, error) + before);
    const { message, exitCode } = toCliError(error);
    throw new CliError(message + before, exitCode);
  }
  say(`${sent} accepted`);
}

/**
 * Returns the Event that the flags describe. An invalid payload is only a warning, because
 * endpoints accept it (AEP-0003 §3.2).
 */
function createEvent({
  type = '',
  session,
  agent,
  subject,
  run,
  severity,
  ...flags
}: EmitFlags): WireEvent {
  const source = sourceUri(
    defined({ host: 'localhost', agent, session: isAgentScoped(type) ? undefined : session }),
  );
  // No counter survives the end of this command, so each call of it starts a new epoch (AEP-0001
  // §7.1). Events about the agent itself have no position. Nor do commands and `attention.routed`,
  // which do not come from the owner of the session.
  const position =
    isAgentScoped(type) || isForeignEmitter(type)
      ? {}
      : { seq: flags.seq ?? 0, epoch: flags.epoch ?? Date.now() };
  const data = flags.data === undefined ? undefined : jsonObjectFlag('data', flags.data);
  const members = {
    aep: AEP_VERSION,
    id: createId(),
    type,
    subject,
    time: new Date().toISOString(),
    source,
    agent,
    session,
    run,
    ...position,
    severity,
    data,
  };
  const wire = checkEvent(defined(members));

  const unknown = unknownMembers(wire.event).map(
    (path) => `unknown-member at ${path}: the schema of ${type} does not list it`,
  );
  const problems = [...eventIssues(wire.event).map(issueText), ...unknown];
  if (problems.length > 0 && flags.strict === true) {
    throw new CliError(`${problems.join('; ')}. Nothing was sent`);
  }
  for (const text of problems) say(`aep: warning: ${text}`);
  return wire;
}

/**
 * Returns a valid Event, or throws a CliError that names the wrong flag. Each attribute has the
 * flag of the same name.
 */
function checkEvent(event: AepEvent): WireEvent {
  const invalid = ({ path, message }: { path: string; message: string }) =>
    new CliError(`${message}. Check --${/\w+/.exec(path)?.[0] ?? 'data'}`, EXIT.usage);
  try {
    const wire = wireEvent(event);
    for (const issue of checkEmission(wire.event)) {
      if (issue.severity === 'error') throw invalid(issue);
    }
    return wire;
  } catch (error) {
    throw error instanceof EnvelopeError ? invalid(error) : error;
  }
}

async function* readEvents(file: string, { strict }: EmitFlags): AsyncGenerator<WireEvent> {
  let events = 0;
  let invalid = 0;
  let firstUnsent = 1;
  for await (const line of readLines([file])) {
    if (line.type !== 'event' && line.type !== 'bad') continue;
    const issues = line.type === 'bad' ? [line] : eventIssues(line.event.event);
    const problem =
      issues.length === 0 ? undefined : `${file}:${line.line}: ${issues.map(issueText).join('; ')}`;
    if (line.type === 'bad' || (problem !== undefined && strict === true)) {
      throw new CliError(`${problem}. Lines from ${firstUnsent} on were not sent`);
    }
    if (problem !== undefined) {
      invalid += 1;
      if (invalid <= MAX_WARNED) say(`aep: warning: ${problem}`);
    }

    yield line.event;
    events += 1;
    // A full batch is sent before the next line is read. An error drops the unfinished batch.
    if (events % BATCH_EVENTS === 0) firstUnsent = line.line + 1;
  }
  if (invalid > MAX_WARNED) {
    say(
      `aep: warning: ${invalid - MAX_WARNED} more invalid Events. To list them, run: aep validate`,
    );
  }
}
