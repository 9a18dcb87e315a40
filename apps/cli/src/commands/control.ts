import { checkAnswer, type CommandRequest, isSameRequest } from '@aepkit/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { parseChoices } from '@aepkit/taxonomy';
import { defined, elementsOf, own, systemTimers, within } from '@aepkit/utils';

import {
  clientCommand,
  CliError,
  EXIT,
  type FlagsOf,
  jsonObjectFlag,
  positive,
  TOKEN_FLAG,
  whole,
} from '../command.js';
import {
  type CreateCommand,
  openLink,
  outcomeJson,
  outcomeText,
  storedEvents,
} from '../control/control-link.js';
import { type Endpoint, findEndpoint } from '../endpoint.js';
import { eventLine } from '../event-text.js';
import { HistoryClient } from '../history.js';
import { escapeText, exactJson, paint, print, say } from '../terminal.js';

/** Creates a command with the flags of all commands that control an agent. */
function controlCommand(name: string) {
  return clientCommand(name)
    .option(...TOKEN_FLAG)
    .option('--id <id>', 'Id of an earlier command, to send it again. The agent obeys it once')
    .option(
      '--ack-window <ms>',
      'Time for the agent to accept, in milliseconds (default: as the agent declares, or 10000)',
      positive,
    )
    .option(
      '--retries <n>',
      'How often to send the command again after that time (default: 1)',
      whole,
    )
    .option(
      '--wait <seconds>',
      'Wait up to this many seconds for the result, and print it',
      positive,
    )
    .addHelpText(
      'after',
      '\nExit codes: 0 accepted; 1 no collector, or unknown question; 2 wrong usage; 3 rejected; 4 no answer in time.',
    );
}

const sessionCommand = (name: string) =>
  controlCommand(name).argument('<session>', 'Id of the session, or its first characters');

type CommandFlags = FlagsOf<ReturnType<typeof controlCommand>>;
/**
 * Returns whether `--wait` waits for this Event. `isResult`: the Event names the command as its
 * cause.
 */
type IsAwaited = (event: AepEvent, isResult: boolean) => boolean;

/** `aep respond`. */
export const respondCommand = controlCommand('respond')
  .description('Answer a question of an agent, from a script.')
  .argument('<request...>', 'Id of the question, or id of its session and id of the question')
  .option('--option <id>', 'Id of the option to choose')
  .option('--text <text>', 'Answer in words, or reason for the option')
  .option('--values <json>', 'Answers to a form, a JSON object')
  .addHelpText(
    'after',
    '\nExample: aep respond 01JC8Z5W3V0000000000000000 --option allow --wait 10',
  );
respondCommand.action(respond);

/** `aep cancel`. */
export const cancelCommand = sessionCommand('cancel')
  .description('Ask an agent to stop its session, or one turn.')
  .option('--run <run>', 'Stop only the turn with this id')
  .option('--reason <text>', 'Reason that the agent gets')
  .addHelpText('after', '\nExample: aep cancel s1 --run r1')
  .action((session, { run, reason, ...flags }) => {
    const data = defined({ scope: run === undefined ? 'session' : 'run', reason });
    const isAwaited: IsAwaited = ({ type }, isResult) =>
      type === 'session.ended' || (isResult && type === 'run.cancelled' && run !== undefined);
    return sendToSession('control.cancel', defined({ session, run, data }), flags, isAwaited);
  });

/** `aep pause`. */
export const pauseCommand = sessionCommand('pause')
  .description('Ask an agent to pause.')
  .addHelpText('after', '\nExample: aep pause s1')
  .action((session, flags) => sendToSession('control.pause', { session, data: {} }, flags));

/** `aep resume`. */
export const resumeCommand = sessionCommand('resume')
  .description('Ask a paused agent to continue.')
  .addHelpText('after', '\nExample: aep resume s1')
  .action((session, flags) => sendToSession('control.resume', { session, data: {} }, flags));

/** Answers a question of an agent. */
async function respond(
  targets: readonly string[],
  flags: FlagsOf<typeof respondCommand>,
): Promise<void> {
  // The question is always the last argument.
  const [request = '', sessionId] = targets.toReversed();
  if (targets.length > 2) {
    throw new CliError(
      'give the id of the question, or the id of its session and the id of the question',
      EXIT.usage,
    );
  }
  const { option, text, values } = flags;
  if ((option ?? text ?? values) === undefined) {
    throw new CliError('add your answer: --option, --text or --values', EXIT.usage);
  }
  const answer = defined({
    option,
    text,
    values: values === undefined ? undefined : jsonObjectFlag('values', values),
  });
  const namedSession = sessionId && (await new HistoryClient(flags).wholeId(sessionId));
  const question = await findQuestion(await findEndpoint(flags), request, namedSession);
  const session = question?.session ?? namedSession;
  if (session === undefined) {
    throw new CliError(
      `found no question ${request}. aep inbox lists them. If you know its session, run: aep respond <session> ${request}`,
    );
  }
  const verdict = question && checkAnswer(question, answer);
  if (verdict?.type === 'invalid') {
    const offered = parseChoices(question?.data?.options).map((choice) => choice.id);
    throw new CliError(
      `${verdict.detail}${offered.length === 0 ? '' : `. Options: ${offered.join(', ')}`}`,
      EXIT.usage,
    );
  }
  const create: CreateCommand = (sender, window) => {
    if (question !== undefined) return sender.respond(question, answer, window);
    // The endpoint may not have stored the question. Then only the agent can check the answer.
    return sender.command('control.attention.respond', {
      session,
      subject: request,
      cause: request,
      data: { answer },
      ...window,
    });
  };
  return send(
    session,
    flags,
    create,
    ({ type, subject }) =>
      subject === request && (type === 'attention.resolved' || type === 'attention.timeout'),
  );
}

async function findQuestion(
  endpoint: Endpoint,
  id: string,
  session: string | undefined,
): Promise<AepEvent | undefined> {
  let found: WireEvent | undefined;
  for await (const wire of storedEvents(endpoint, { type: 'attention.requested', session })) {
    const { event } = wire;
    if (event.id !== id) continue;
    // If two different questions have this id, the user may have read one of them while the answer
    // goes to the other.
    if (
      found !== undefined &&
      (found.event.source !== event.source || !isSameRequest(found, wire))
    ) {
      throw new CliError(`two questions have the id ${id}. Answer in the terminal of the agent`);
    }
    found = wire;
  }
  return found?.event;
}

/** Like {@link send}, but completes the id of the session first. */
async function sendToSession(
  type: string,
  request: CommandRequest,
  flags: CommandFlags,
  isAwaited?: IsAwaited,
): Promise<void> {
  const session = await new HistoryClient(flags).wholeId(request.session);
  await send(
    session,
    flags,
    (sender, window) => sender.command(type, { ...request, session, ...window }),
    isAwaited,
  );
}

/**
 * Sends a command, and prints the answer of the agent. With `--wait` it also prints the awaited
 * Event, by default the first result.
 */
async function send(
  session: string,
  flags: CommandFlags,
  create: CreateCommand,
  isAwaited: IsAwaited = (_event, isResult) => isResult,
): Promise<void> {
  const awaited = Promise.withResolvers<WireEvent>();
  const onEvent = (wire: WireEvent, isResult: boolean): void => {
    if (isAwaited(wire.event, isResult)) awaited.resolve(wire);
  };
  await using link = await openLink(await findEndpoint(flags), {
    ...flags,
    filter: { session },
    onEvent,
  });
  const { id, outcome } = await link.send(session, create);
  if (flags.json === true) await print(outcomeJson(id, session, outcome));
  else if (outcome.type === 'accepted') await print(`accepted  ${escapeText(id)}`);
  else say(`aep: ${outcomeText(outcome)}`);
  if (outcome.type === 'timeout') {
    throw new CliError(`to send the same command again, add --id ${id}`, EXIT.timeout);
  }
  if (outcome.type !== 'accepted') process.exitCode = EXIT.rejected;
  if (outcome.type !== 'accepted' || flags.wait === undefined) return;
  const wire = await within(systemTimers, flags.wait * 1000, awaited.promise);
  if (wire === undefined) {
    throw new CliError(
      `no result within ${flags.wait} s. To wait again, add --id ${id}`,
      EXIT.timeout,
    );
  }
  await print(flags.json === true ? wire.json : eventLine(wire.event));
}

/** `aep roster`. */
export const rosterCommand = clientCommand('roster')
  .description('List the connected sessions, and the commands that each accepts.')
  .option(...TOKEN_FLAG)
  .addHelpText('after', '\nExample: aep roster')
  .action(async (flags) => {
    // `openLink` always subscribes. The roster needs no Events, so the filter names a rare type.
    await using link = await openLink(await findEndpoint(flags), {
      filter: { type: 'control.accepted' },
    });
    const entries = await link.client.roster();
    if (entries.length === 0) say('no agent with a session is connected');
    else if (flags.json !== true && process.stdout.isTTY) {
      await print(paint.dim('session  agent  instance  accepts'));
    }
    for (const entry of entries) {
      const accepts = elementsOf(own(entry.control, 'accepts'))
        .filter((type) => typeof type === 'string')
        .map((type) => type.replace(/^control\./, ''));
      const cells = [
        entry.session,
        entry.agent ?? '-',
        entry.instance ?? '-',
        accepts.join(', ') || 'nothing',
      ];
      await print(flags.json === true ? exactJson(entry) : escapeText(cells.join('  ')));
    }
  });
