import {
  AEP_VERSION,
  type AepEvent,
  CAPTURES,
  createId,
  EnvelopeError,
  isCommand,
  SEVERITIES,
  sourceUri,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
import { isAgentScoped, isForeignEmitter } from '@aepkit/envelope/internal';
import { checkEmission, hasContent } from '@aepkit/taxonomy';
import { defined, formatCount } from '@aepkit/utils';
import { Command, Option } from '@commander-js/extra-typings';

import {
  CliError,
  EXIT,
  type FlagsOf,
  jsonObjectFlag,
  nonNegative,
  TOKEN_FLAG,
  URL_FLAG,
  UsageError,
} from '../command.js';
import type { Context } from '../context.js';
import { Destination } from './destination.js';
import { type EventLine, EventLines } from './event-lines.js';
import { eventIssues, issueText, unknownMembers } from './event-text.js';
import { Termination } from './termination.js';
import { EVENTS_URL_HELP, WEIDA_KEY_FLAG } from './weida-endpoint.js';

/** A command comes from `aep` itself, has no position, and doesn't travel over weida. */
const EVENT_FLAGS = ['agent', 'seq', 'epoch', 'key'] as const;

export function emitCommand(context: Context) {
  const command = new Command('emit')
    .description(
      'Send one Event or command built from flags, or stream Events from a file or pipe.',
    )
    .argument('[file]', 'File of Events (JSONL), or - for standard input')
    .option(
      '--type <type>',
      'Event type, such as progress.status, or a command, such as control.pause',
    )
    .option('--session <session>', 'Session id')
    .option('--agent <agent>', 'Name of the agent that reports it (default: aep-cli)')
    .option('--subject <subject>', 'Subject, such as a tool name')
    .option('--run <run>', 'Turn id')
    .addOption(new Option('--severity <level>', 'Severity').choices(SEVERITIES))
    .option('--data <json>', 'Payload, as a JSON object')
    .addOption(
      new Option(
        '--capture <level>',
        'The capture level to declare (default: full if the payload has content, or else metadata). Every string in a vendor type is content, unless you pass metadata',
      ).choices(CAPTURES),
    )
    .option('--seq <n>', 'Sequence number within the session (default: 0)', nonNegative)
    .option(
      '--epoch <n>',
      'Sequence epoch (default: the time in milliseconds, so that each call starts a new epoch)',
      nonNegative,
    )
    .option(
      '--strict',
      'Stop at the first problem (default: warn, and skip lines that are not Events)',
    )
    .option('--dry-run', 'Print the Events instead of sending them')
    .option(URL_FLAG[0], EVENTS_URL_HELP)
    .option(...TOKEN_FLAG)
    .option(...WEIDA_KEY_FLAG)
    .addHelpText(
      'after',
      '\nExamples: aep emit --type progress.status --session example --data \'{"message":"Hello"}\'\n          my-agent | aep emit -\n          aep emit --type x.acme.control.retry --session example\n\nExit codes for a command: 0 accepted; 1 no server; 2 usage error; 3 rejected; 4 timed out.',
    );
  command.action((file, flags) => emit(context, file, flags));
  return command;
}

type EmitFlags = FlagsOf<typeof emitCommand>;

async function emit(context: Context, file: string | undefined, flags: EmitFlags): Promise<void> {
  if ((file === undefined) === (flags.type === undefined)) {
    throw new UsageError('specify either a file of Events, or --type to send one Event');
  }
  if (file !== undefined) await emitFile(context, file, flags);
  else if (isCommand(flags.type ?? '')) await emitAsCommand(context, flags);
  else await emitOne(context, createEvent(context, flags), flags);
}

async function emitAsCommand(context: Context, flags: EmitFlags): Promise<void> {
  const { type = '', session, run, subject, severity, capture } = flags;
  if (session === undefined) throw new UsageError('a command needs --session');
  const misplaced = EVENT_FLAGS.find((name) => flags[name] !== undefined);
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} doesn't apply to a command`);

  const data = flags.data === undefined ? undefined : jsonObjectFlag('data', flags.data);
  const request = defined({ session, run, subject, severity, capture, data });
  // Only a command needs the WebSocket client.
  const { sendCommand } = await import('../control/emit-command.js');
  await sendCommand(context, type, request, flags);
}

function emitOne(context: Context, event: WireEvent, flags: EmitFlags): Promise<void> {
  if (flags.dryRun === true) return context.print(event.json);
  return withDestination(context, flags, (destination) =>
    destination.send([[event]], (_, reason) => {
      throw new CliError(reason);
    }),
  );
}

async function emitFile(context: Context, file: string, flags: EmitFlags): Promise<void> {
  // Ignore the first Ctrl-C: it also reaches the program feeding the pipe, whose final Events say
  // how it ended.
  if (file === '-' && !context.stdin.isTTY) context.host.once('SIGINT', () => undefined);
  const input = new EventLines(context, file, flags);
  const termination = file === '-' && flags.dryRun !== true ? new Termination(context) : undefined;
  try {
    if (flags.dryRun === true) await printLines(context, input);
    else await sendLines(context, input, flags, termination);
  } finally {
    termination?.dispose();
    // After an error, an open pipe would keep this process running.
    context.stdin.destroy();
  }
  input.summarize();
  if (termination?.wasCutShort === true) {
    context.say('aep: stopped by SIGTERM before the end of the input');
    context.exitCode = EXIT.failure;
  }
  if (input.skipped > 0) context.exitCode = EXIT.failure;
}

async function printLines(context: Context, input: EventLines): Promise<void> {
  for await (const lines of input.batches()) {
    await context.print(lines.map(({ json }) => json));
  }
}

function sendLines(
  context: Context,
  input: EventLines,
  flags: EmitFlags,
  termination: Termination | undefined,
): Promise<void> {
  return withDestination(context, flags, async (destination) => {
    const skip = (line: EventLine, reason: string): void => input.skip(line, reason);
    const batches = input.batches(termination?.input);
    const undelivered = await destination.send(batches, skip, termination?.signal);
    if (undelivered > 0) {
      throw new CliError(
        `stopped by SIGTERM, with ${formatCount(undelivered, 'Event')} not delivered`,
      );
    }
  });
}

/** Runs `send` and reports how many Events were accepted, even on failure. */
async function withDestination(
  context: Context,
  flags: EmitFlags,
  send: (destination: Destination) => Promise<unknown>,
): Promise<void> {
  const destination = await Destination.find(context, flags);
  try {
    await send(destination);
  } catch (error) {
    throw destination.toError(error);
  } finally {
    await destination.close();
  }
  context.say(`${destination.accepted} accepted`);
}

/**
 * Returns the Event that the flags describe. An invalid payload is only a warning, because
 * endpoints accept it (AEP-0003 §3.2).
 */
function createEvent(
  context: Context,
  { type = '', session, agent = 'aep-cli', subject, run, severity, ...flags }: EmitFlags,
): WireEvent {
  const source = sourceUri(
    defined({ host: 'localhost', agent, session: isAgentScoped(type) ? undefined : session }),
  );
  // No counter persists between runs, so each one starts a new epoch (AEP-0001 §7.1). Agent-scoped
  // Events have no position, and neither does `attention.routed`, which doesn't come from the
  // session's owner.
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
    capture: flags.capture,
    data,
  };
  const wire = toValidEvent(withCapture(defined(members)));

  const unknownMemberWarnings = unknownMembers(wire.event).map(
    (path) => `unknown-member at ${path}: the schema of ${type} does not list it`,
  );
  const problems = [...eventIssues(wire.event).map(issueText), ...unknownMemberWarnings];
  if (problems.length > 0 && flags.strict === true) {
    throw new CliError(`${problems.join('; ')}. Nothing was sent`);
  }
  for (const text of problems) context.say(`aep: warning: ${text}`);
  return wire;
}

/** Content is sent exactly as it was typed, so it counts as `full`, never as `redacted`. */
function withCapture(event: AepEvent): AepEvent {
  const { type, capture, data = {} } = event;
  return capture === undefined && hasContent(type, data) ? { ...event, capture: 'full' } : event;
}

/** Validates an Event, blaming the flag with the same name as the invalid attribute. */
function toValidEvent(event: AepEvent): WireEvent {
  const toUsageError = ({ path, message }: { path: string; message: string }) => {
    const flag = /\w+/.exec(path)?.[0] ?? 'data';
    const problem = message.replace(/ \(AEP-[^()]*\)/, '').replace(/^\$\./, '');
    return new UsageError(
      flag in event ? `${problem}. Check --${flag}` : `an Event of this type needs --${flag}`,
    );
  };
  try {
    const wire = wireEvent(event);
    for (const issue of checkEmission(wire.event)) {
      if (issue.severity === 'error') throw toUsageError(issue);
    }
    return wire;
  } catch (error) {
    throw error instanceof EnvelopeError ? toUsageError(error) : error;
  }
}
