import { checkAnswer } from '@aepkit/client/control';
import { isSameRequest } from '@aepkit/client/internal/control';
import {
  CliError,
  type Endpoint,
  EXIT,
  findEndpoint,
  type FlagsOf,
  jsonObjectFlag,
  UsageError,
} from '@aepkit/commands';
import { type CreateCommand, storedEvents } from '@aepkit/commands/control';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { findAllowProblem, HAS_DETOURS } from '@aepkit/model/preview';
import { needsWholeText, parseChoices, shownIn } from '@aepkit/taxonomy/internal';
import { defined, own } from '@aepkit/utils';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { loadPreview, warningLines } from './preview-text.js';
import { openRequests } from './requests.js';
import { controlCommand, type IsAwaited, sendCommand } from './send-command.js';
import { closesRequest, ENDED_ELSEWHERE } from './sent-answers.js';

const CONFIRM_PATHS = 'Allow it even if a path leads somewhere other than its text suggests';

const requestCommand = (name: string) =>
  controlCommand(name)
    .argument('<request...>', "The request's id, optionally preceded by its session's id")
    .addHelpText('after', '\nWith --wait, it succeeds only if the agent confirms your answer.');

export function allowCommand(context: MonitorContext) {
  return requestCommand('allow')
    .description('Allow a request.')
    .option('--confirm-paths', CONFIRM_PATHS)
    .addHelpText('after', '\nExample: aep inbox allow 01JC8Z5W3V0000000000000000 --wait 10')
    .action((targets, flags) => respond(context, targets, { ...flags, option: 'allow' }));
}

export function denyCommand(context: MonitorContext) {
  return requestCommand('deny')
    .description('Deny a request.')
    .option('--text <text>', 'A note for the agent')
    .addHelpText('after', '\nExample: aep inbox deny 01JC8Z5W3V0000000000000000 --text "Not today"')
    .action((targets, flags) => respond(context, targets, { ...flags, option: 'deny' }));
}

export function answerCommand(context: MonitorContext) {
  const command = requestCommand('answer')
    .description('Answer a request with an option, text, or the values of a form.')
    .option('--option <id>', 'Id of the option to choose')
    .option('--text <text>', 'A free-text answer, or a note to go with the option')
    .option('--values <json>', "A form's values, as a JSON object")
    .option('--confirm-paths', CONFIRM_PATHS)
    .addHelpText(
      'after',
      '\nExample: aep inbox answer 01JC8Z5W3V0000000000000000 --text "Use npm"',
    );
  command.action((targets, flags) => respond(context, targets, flags));
  return command;
}

type RespondFlags = FlagsOf<typeof answerCommand>;

async function respond(
  context: MonitorContext,
  targets: readonly string[],
  flags: RespondFlags,
): Promise<void> {
  // The request is always the last argument.
  const [requestId = '', sessionId] = targets.toReversed();
  if (targets.length > 2) {
    throw new UsageError("pass the request's id, optionally preceded by its session's id");
  }
  const answer = readAnswer(flags);

  const namedSession = sessionId && (await new HistoryClient(context, flags).expandId(sessionId));
  const endpoint = await findEndpoint(context, flags);
  const request = await findRequest(context, endpoint, requestId, namedSession);
  const session = request?.session ?? namedSession;
  if (session === undefined) {
    throw new CliError(
      `couldn't find the request ${requestId}. To list open requests, run: aep inbox. If you know its session, run: aep inbox answer <session> ${requestId}`,
    );
  }
  if (request !== undefined && validateAnswer(request, answer)) {
    await requirePreview(context, endpoint, request, flags.id);
    if (flags.confirmPaths !== true) await rejectDetours(context, endpoint, request);
  }

  const create: CreateCommand = (sender, window) => {
    if (request !== undefined) return sender.respond(request, answer, window);
    // The endpoint may not have stored the request, so leave validation to the agent.
    return sender.command('control.attention.respond', {
      session,
      subject: requestId,
      cause: requestId,
      data: { answer },
      ...window,
    });
  };
  const isAwaited: IsAwaited = (event) => event.subject === requestId && closesRequest(event);
  // Retry over the WebSocket, where the agent repeats its ack. The decision route would just report
  // that the request is settled.
  const deliver =
    request === undefined || flags.id !== undefined
      ? undefined
      : (await openRequests(context, endpoint)).route(request, answer);
  const isResult = await sendCommand(context, session, create, { flags, isAwaited, deliver });
  if (isResult === false) throw new CliError(ENDED_ELSEWHERE, EXIT.rejected);
}

function readAnswer({ option, text, values }: RespondFlags): JsonObject {
  if ((option ?? text ?? values) === undefined) {
    throw new UsageError('add your answer: --option, --text or --values');
  }
  const form = values === undefined ? undefined : jsonObjectFlag('values', values);
  // Agents read a form's number as a double, so they would get another one.
  if (Object.values<unknown>(form ?? {}).some((value) => typeof value === 'bigint')) {
    throw new UsageError('--values has a number that would be rounded. For a text field, quote it');
  }
  return defined({ option, text, values: form });
}

/** A monitor loses an altered question's text when it restarts, and its agent can't know that. */
async function requirePreview(
  context: MonitorContext,
  endpoint: Endpoint,
  request: AepEvent,
  retryId: string | undefined,
) {
  if (shownIn(request.data) !== 'preview') return;
  // A retry only asks for the ack again, and the preview is gone once its request is settled.
  if (retryId !== undefined) {
    const filter = { type: 'control.attention.respond', id: retryId, session: request.session };
    for await (const { event } of storedEvents(context, endpoint, filter)) {
      if (event.subject === request.id) return;
    }
  }
  if ((await loadPreview(context, endpoint, request)) !== undefined) return;
  throw new CliError(
    "this request is no longer open, or only part of it is shown here. If it's open, deny it, or allow it in the agent's terminal or in aepkit on the agent's machine",
    EXIT.rejected,
  );
}

/** Rejects a request whose paths lead elsewhere, since a script may only have checked its text. */
async function rejectDetours(context: MonitorContext, endpoint: Endpoint, request: AepEvent) {
  if (own(request.data, HAS_DETOURS) !== true) return;
  const preview = await loadPreview(context, endpoint, request);
  for (const line of warningLines(request.data, preview)) context.say(line);
  throw new CliError(
    'this call acts somewhere other than its text suggests. To allow it anyway, add --confirm-paths',
    EXIT.rejected,
  );
}

/** Validates an answer, and returns whether it allows the request. */
function validateAnswer(request: AepEvent, answer: JsonObject): boolean {
  const verdict = checkAnswer(request, answer);
  if (verdict.type === 'valid') {
    // The monitor checks this, too. But at `metadata`, its rejection cannot say why.
    const problem = findAllowProblem(shownIn(request.data), true);
    const allows = needsWholeText(request.data, verdict.answer.option);
    if (!allows || problem === undefined) return allows;
    throw new CliError(problem, EXIT.rejected);
  }
  const optionIds = parseChoices(request.data?.options).map(({ id }) => id);
  const advice = optionIds.length === 0 ? '' : `. Options: ${optionIds.join(', ')}`;
  throw new UsageError(verdict.detail + advice);
}

async function findRequest(
  context: MonitorContext,
  endpoint: Endpoint,
  id: string,
  session: string | undefined,
): Promise<AepEvent | undefined> {
  let match: WireEvent | undefined;
  for await (const wire of storedEvents(context, endpoint, {
    type: 'attention.requested',
    id,
    session,
  })) {
    const { event } = wire;
    // If two different requests share this id, the user may have read one while the answer goes to
    // the other.
    if (
      match !== undefined &&
      (match.event.source !== event.source || !isSameRequest(match, wire))
    ) {
      throw new CliError(`two requests have the id ${id}. Answer in the agent's terminal`);
    }
    match = wire;
  }
  return match?.event;
}
