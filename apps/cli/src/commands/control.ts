import { checkAnswer } from '@aepkit/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { defined, elementsOf, own, systemTimers, within } from '@aepkit/envelope/internal';
import { Argument, Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, withExitCode } from '../command.js';
import { type CreateCommand, openLink, outcomeJson, outcomeText, storedEvents } from '../control/control-link.js';
import { isSameRequest } from '../control/open-requests.js';
import { choicesOf } from '../control/request-text.js';
import { type Endpoint, type EndpointFlags, findEndpoint } from '../endpoint.js';
import { eventLine } from '../event-line.js';
import { jsonObjectFlag, positive, TOKEN_FLAG, URL_FLAG, whole } from '../flags.js';
import { HistoryClient } from '../history.js';
import { escapeText, exactJson, paint, print, say } from '../terminal.js';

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

const sessionCommand = (name: string) => controlCommand(name).argument('<session>', 'Id of the session, or its first characters');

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

/** `aep cancel`. */
export const cancelCommand = sessionCommand('cancel')
  .description('Ask an agent to stop its session, or one turn.')
  .option('--run <run>', 'Stop only the turn with this id')
  .option('--reason <text>', 'Reason that the agent gets')
  .addHelpText('after', '\nExample: aep cancel s1 --run r1')
  .action(withExitCode(cancel));

/** `aep pause`. */
export const pauseCommand = sessionCommand('pause')
  .description('Ask an agent to pause.')
  .addHelpText('after', '\nExample: aep pause s1')
  .action(withExitCode((session, flags) => pauseOrResume('control.pause', session, flags)));

/** `aep resume`. */
export const resumeCommand = sessionCommand('resume')
  .description('Ask a paused agent to continue.')
  .addHelpText('after', '\nExample: aep resume s1')
  .action(withExitCode((session, flags) => pauseOrResume('control.resume', session, flags)));

/** Answers a question of an agent. */
async function respond(targets: readonly string[], flags: FlagsOf<typeof respondCommand>): Promise<number> {
  const [request = '', id] = targets.toReversed();
  if (targets.length > 2) throw new CliError('give the id of the question, or the id of its session and the id of the question', EXIT.usage);
  const { option, text, values } = flags;
  if ((option ?? text ?? values) === undefined) throw new CliError('add your answer: --option, --text or --values', EXIT.usage);
  const answer = defined({ option, text, values: values === undefined ? undefined : jsonObjectFlag('values', values) });
  const named = id && (await new HistoryClient(flags).wholeId(id));
  const asked = await requestOf(await findEndpoint(flags), request, named);
  const session = asked?.session ?? named;
  if (session === undefined) throw new CliError(`found no question ${request}. aep inbox lists them. If you know its session, run: aep respond <session> ${request}`);
  const verdict = asked && checkAnswer(asked, answer);
  if (verdict?.type === 'invalid') {
    const offered = choicesOf(asked?.data?.options).map((choice) => choice.id);
    throw new CliError(`${verdict.detail}${offered.length === 0 ? '' : `. Options: ${offered.join(', ')}`}`, EXIT.usage);
  }
  const create: CreateCommand = (sender, window) => {
    if (asked !== undefined) return sender.respond(asked, answer, window);
    return sender.command('control.attention.respond', { session, subject: request, cause: request, data: { answer }, ...window });
  };
  return send(session, flags, create, ({ type, subject }) => subject === request && (type === 'attention.resolved' || type === 'attention.timeout'));
}

async function requestOf(endpoint: Endpoint, id: string, session: string | undefined): Promise<AepEvent | undefined> {
  let found: WireEvent | undefined;
  for await (const wire of storedEvents(endpoint, { type: 'attention.requested', session })) {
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
  const data = defined({ scope: run === undefined ? 'session' : 'run', reason });
  const create: CreateCommand = (sender, window) => sender.command('control.cancel', defined({ session, run, data, ...window }));
  return send(session, flags, create, ({ type }, isResult) => type === 'session.ended' || (isResult && type === 'run.cancelled' && run !== undefined));
}

async function pauseOrResume(type: 'control.pause' | 'control.resume', id: string, flags: CommandFlags): Promise<number> {
  const session = await new HistoryClient(flags).wholeId(id);
  return send(session, flags, (sender, window) => sender.command(type, { session, data: {}, ...window }), (_event, isResult) => isResult);
}

/** @param isAwaited returns whether `--wait` waits for an Event. `isResult`: the Event names the command as its cause */
async function send(session: string, flags: CommandFlags, create: CreateCommand, isAwaited: (event: AepEvent, isResult: boolean) => boolean): Promise<number> {
  const awaited = Promise.withResolvers<WireEvent>();
  const onEvent = (wire: WireEvent, isResult: boolean): void => {
    if (isAwaited(wire.event, isResult)) awaited.resolve(wire);
  };
  await using link = await openLink(await findEndpoint(flags), { ...flags, filter: { session }, onEvent });
  const { id, outcome } = await link.send(session, create);
  if (flags.json === true) await print(outcomeJson(id, session, outcome));
  else if (outcome.type === 'accepted') await print(`accepted  ${escapeText(id)}`);
  else say(`aep: ${outcomeText(outcome)}`);
  if (outcome.type === 'timeout') throw new CliError(`to send the same command again, add --id ${id}`, EXIT.timeout);
  if (outcome.type !== 'accepted') return EXIT.refused;
  if (flags.wait === undefined) return EXIT.ok;
  const wire = await within(systemTimers, flags.wait * 1000, awaited.promise);
  if (wire === undefined) throw new CliError(`no result within ${flags.wait} s. To wait again, add --id ${id}`, EXIT.timeout);
  await print(flags.json === true ? wire.json : eventLine(wire.event));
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

async function roster(flags: EndpointFlags & { readonly json?: boolean }): Promise<void> {
  await using link = await openLink(await findEndpoint(flags), { filter: { type: 'control.accepted' } });
  const entries = await link.client.roster();
  if (entries.length === 0) say('no agent with a session is connected');
  else if (flags.json !== true && process.stdout.isTTY) await print(paint.dim('session  agent  instance  accepts'));
  for (const entry of entries) {
    const accepts = elementsOf(own(entry.control, 'accepts')).filter((type) => typeof type === 'string').map((type) => type.replace(/^control\./, ''));
    const cells = [entry.session, entry.agent ?? '-', entry.instance ?? '-', accepts.join(', ') || 'nothing'];
    await print(flags.json === true ? exactJson(entry) : escapeText(cells.join('  ')));
  }
}
