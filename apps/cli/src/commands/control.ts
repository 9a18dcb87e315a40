import type { SocketClient } from '@aepkit/binding-ws/client';
import { checkAnswer, type CommandOutcome, type Observation, type SentCommand } from '@aepkit/control';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { own } from '@aepkit/envelope/internal';
import { Argument, Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, withExitCode } from '../command.js';
import { type ControlLink, endsRequest, openLink, outcomeCode, outcomeJson, outcomeText, storedEvents } from '../control/control-link.js';
import { isSameRequest } from '../control/open-requests.js';
import { type Endpoint, type EndpointFlags, findEndpoint } from '../endpoint.js';
import { eventLine } from '../event-line.js';
import { jsonObjectFlag, positive, TOKEN_FLAG, URL_FLAG, whole } from '../flags.js';
import { HistoryClient } from '../history.js';
import { escapeText, exactJson, painter, print, say } from '../terminal.js';

/** Creates a command with the flags of all commands that control an agent. */
function controlCommand(name: string) {
  return new Command(name)
    .option(...URL_FLAG)
    .option(...TOKEN_FLAG)
    .option('--id <id>', 'Id of an earlier command, to send it again. The agent obeys it once')
    .option('--ack-window <ms>', 'Time for the agent to accept, in milliseconds (default: as the agent declares, or 10000)', positive)
    .option('--retries <n>', 'How often to send the command again after that time (default: 1)', whole)
    .option('--wait <seconds>', 'Wait up to this many seconds for the result, and print it', positive)
    .option('--json', 'Print the answer of the agent as a JSON object')
    .addHelpText('after', '\nExit codes: 0 accepted; 1 no collector, or unknown question; 2 wrong usage; 3 rejected; 4 no answer in time.');
}

type CommandFlags = FlagsOf<ReturnType<typeof controlCommand>>;

/** `aep respond`. */
export const respondCommand = controlCommand('respond')
  .description('Answer a question of an agent, from a script.')
  .addArgument(new Argument('<request...>', 'Id of the question, or id of its session and id of the question'))
  .option('--option <id>', 'Id of the option to choose')
  .option('--text <text>', 'Answer in words, or reason for the option')
  .option('--values <json>', 'Answers to a form, a JSON object')
  .addHelpText('after', '\nExample: aep respond 01JC8Z5W3V0000000000000000 --option allow --wait 10');
respondCommand.action(withExitCode(respond));

type RespondFlags = FlagsOf<typeof respondCommand>;

/** `aep cancel`. */
export const cancelCommand = controlCommand('cancel')
  .description('Ask an agent to stop its session, or one turn.')
  .argument('<session>', 'Id of the session, or its first characters')
  .option('--run <run>', 'Stop only the turn with this id')
  .option('--reason <text>', 'Reason that the agent gets')
  .addHelpText('after', '\nExample: aep cancel s1 --run r1')
  .action(withExitCode(cancel));

/** `aep pause`. */
export const pauseCommand = controlCommand('pause')
  .description('Ask an agent to pause.')
  .argument('<session>', 'Id of the session, or its first characters')
  .addHelpText('after', '\nExample: aep pause s1')
  .action(withExitCode((session, flags) => pauseOrResume('control.pause', session, flags)));

/** `aep resume`. */
export const resumeCommand = controlCommand('resume')
  .description('Ask a paused agent to continue.')
  .argument('<session>', 'Id of the session, or its first characters')
  .addHelpText('after', '\nExample: aep resume s1')
  .action(withExitCode((session, flags) => pauseOrResume('control.resume', session, flags)));

/** Answers a question of an agent. */
export async function respond(targets: readonly string[], flags: RespondFlags): Promise<number> {
  const [request = '', id] = targets.toReversed();
  if (targets.length > 2) throw new CliError('give the id of the question, or the id of its session and the id of the question', EXIT.usage);
  const answer = answerOf(flags);
  const endpoint = await findEndpoint(flags);
  const named = id && (await new HistoryClient(flags).wholeId(id));
  const asked = await requestOf(endpoint, request, named);
  if (asked === undefined && named === undefined) throw new CliError(`found no question ${request}. If you know its session, run: aep respond <session> ${request}`);
  const verdict = asked === undefined ? undefined : checkAnswer(asked, answer);
  if (verdict?.type === 'invalid') throw new CliError(`${verdict.detail}${offered(asked, answer)}`, EXIT.usage);
  const session = asked?.session ?? named ?? '';
  return send(endpoint, flags, session, {
    make: (link, ackWindowMs) => {
      const window = ackWindowMs === undefined ? {} : { ackWindowMs };
      return asked === undefined ? link.sender.command('control.attention.respond', { session, subject: request, cause: request, data: { answer }, ...window }) : link.sender.respond(asked, answer, window);
    },
    isOutcome: (event) => endsRequest(event, request),
  });
}

/** Returns the options of a question, for the error that the given one is not among them. */
function offered(asked: AepEvent | undefined, { option }: JsonObject): string {
  const options = (asked?.data as { readonly options?: unknown } | undefined)?.options;
  const ids = Array.isArray(options) ? options.flatMap((each) => (each as { readonly id?: string } | null)?.id ?? []) : [];
  return option === undefined || ids.includes(option as string) || ids.length === 0 ? '' : escapeText(`: ${ids.join(', ')}`);
}

function answerOf({ option, text, values }: RespondFlags): JsonObject {
  if (option === undefined && text === undefined && values === undefined) throw new CliError('add your answer: --option, --text or --values', EXIT.usage);
  return { ...(option === undefined ? {} : { option }), ...(text === undefined ? {} : { text }), ...(values === undefined ? {} : { values: jsonObjectFlag('values', values) }) };
}

async function requestOf(endpoint: Endpoint, id: string, session: string | undefined): Promise<AepEvent | undefined> {
  let found: WireEvent | undefined;
  for await (const wire of storedEvents(endpoint, { type: 'attention.requested', ...(session === undefined ? {} : { session }) })) {
    const { event } = wire;
    if (event.id !== id) continue;
    // You may have read one question, and your answer would go to the other.
    if (found !== undefined && (found.event.source !== event.source || !isSameRequest(found, wire))) throw new CliError(`two questions have the id ${id}. Answer in the terminal of the agent`);
    found = wire;
  }
  return found?.event;
}

/** Asks an agent to stop one turn, or its session. */
async function cancel(id: string, flags: CommandFlags & { readonly run?: string; readonly reason?: string }): Promise<number> {
  const session = await new HistoryClient(flags).wholeId(id);
  const { run, reason } = flags;
  const data = { scope: run === undefined ? 'session' : 'run', ...(reason === undefined ? {} : { reason }) };
  return send(await findEndpoint(flags), flags, session, {
    make: (link, ackWindowMs) => link.sender.command('control.cancel', { session, ...(run === undefined ? {} : { run }), data, ...(ackWindowMs === undefined ? {} : { ackWindowMs }) }),
    isOutcome: (event, linked) => (linked && event.type === 'run.cancelled' && run !== undefined) || event.type === 'session.ended',
  });
}

/** Asks an agent to pause, or to continue. */
export async function pauseOrResume(type: 'control.pause' | 'control.resume', id: string, flags: CommandFlags): Promise<number> {
  const session = await new HistoryClient(flags).wholeId(id);
  return send(await findEndpoint(flags), flags, session, {
    make: (link, ackWindowMs) => link.sender.command(type, { session, data: {}, ...(ackWindowMs === undefined ? {} : { ackWindowMs }) }),
    isOutcome: (_event, linked) => linked,
  });
}

interface Sending {
  readonly make: (link: ControlLink, ackWindowMs: number | undefined) => SentCommand;
  /** Returns whether an Event is the result of the command. `linked`: the Event names the command as its cause. */
  readonly isOutcome: (event: AepEvent, linked: boolean) => boolean;
}

async function send(endpoint: Endpoint, flags: CommandFlags, session: string, { make, isOutcome }: Sending): Promise<number> {
  const came = Promise.withResolvers<WireEvent>();
  const look = (wire: WireEvent, means: Observation | undefined): void => {
    if (isOutcome(wire.event, means?.type === 'outcome')) came.resolve(wire);
  };
  const link = await openLink(endpoint, {
    filter: { session },
    onEvent: look,
    ...(flags.id === undefined ? {} : { id: flags.id }),
    ...(flags.ackWindow === undefined ? {} : { ackWindowMs: flags.ackWindow }),
    ...(flags.retries === undefined ? {} : { retries: flags.retries }),
  });
  try {
    // A repeated command may have its answer already.
    const held: WireEvent[] = [];
    if (flags.id !== undefined) for await (const wire of storedEvents(endpoint, { session })) held.push(wire);
    let id = '';
    const outcome = await link.command(
      session,
      (ackWindowMs) => make(link, ackWindowMs),
      (sent) => {
        ({ id } = sent);
        for (const wire of held) look(wire, link.sender.observe(wire.event));
      },
    );
    await report(id, session, outcome, flags);
    if (outcome.type !== 'accepted' || flags.wait === undefined) return outcomeCode(outcome);
    return await waitFor(came.promise, flags.wait, flags.json === true);
  } finally {
    await link.close();
  }
}

async function report(id: string, session: string, outcome: CommandOutcome, { json }: CommandFlags): Promise<void> {
  if (json === true) await print(outcomeJson(id, session, outcome));
  else if (outcome.type === 'accepted') await print(`accepted  ${escapeText(id)}`);
  else say(`aep: ${outcomeText(outcome)}`);
  if (outcome.type === 'timeout') say(escapeText(`to send the same command again, add --id ${id}`));
}

async function waitFor(came: Promise<WireEvent>, seconds: number, json: boolean): Promise<number> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, seconds * 1000, undefined);
  });
  const wire = await Promise.race([came, late]);
  clearTimeout(timer);
  if (wire === undefined) {
    say(`aep: no result within ${seconds} s`);
    return EXIT.timeout;
  }
  await print(json ? wire.json : eventLine(wire.event, painter(process.stdout)));
  return EXIT.ok;
}

/** `aep roster`. */
export const rosterCommand = new Command('roster')
  .description('List the connected sessions, and the commands that each accepts.')
  .option('--json', 'Print each session as a JSON object')
  .option(...URL_FLAG)
  .option(...TOKEN_FLAG)
  .addHelpText('after', '\nExample: aep roster')
  .action(roster);

type RosterEntry = Awaited<ReturnType<SocketClient['roster']>>[number];

/** Lists the sessions of connected agents, and the commands that each accepts. */
async function roster(flags: EndpointFlags & { readonly json?: boolean }): Promise<void> {
  const endpoint = await findEndpoint(flags);
  const link = await openLink(endpoint, { filter: { type: 'control.accepted' } });
  try {
    const entries = await link.client.roster();
    const paint = painter(process.stdout);
    if (flags.json !== true && process.stdout.isTTY && entries.length > 0) await print(paint.dim('session  agent  instance  accepts'));
    for (const entry of entries) await print(flags.json === true ? exactJson(entry) : line(entry));
    if (entries.length === 0) say('no agent with a session is connected');
  } finally {
    await link.close();
  }
}

function line({ session, agent, instance, control }: RosterEntry): string {
  const accepts = own(control, 'accepts');
  const takes = Array.isArray(accepts) ? accepts.filter((type) => typeof type === 'string').map((type) => type.replace(/^control\./, '')) : [];
  return [session, agent ?? '-', instance ?? '-', takes.length === 0 ? 'nothing' : takes.join(', ')].map(escapeText).join('  ');
}
