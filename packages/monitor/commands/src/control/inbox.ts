import { isAnswerable, REQUEST_TYPES } from '@aepkit/client/control';
import {
  addSubcommands,
  clientCommand,
  CliError,
  type Endpoint,
  EXIT,
  findEndpoint,
  type FlagsOf,
  paint,
  toCliError,
  TOKEN_FLAG,
  withWholeIds,
} from '@aepkit/commands';
import { openLink } from '@aepkit/commands/control';
import { type AepEvent, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { findAllowProblem, withRealText } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';
import { defined, Wakeup } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { openInput } from './answer-input.js';
import { askAnswer, type Dialogue } from './ask-answer.js';
import { allowCommand, answerCommand, denyCommand } from './inbox-answer.js';
import { outcomeText } from './outcome-text.js';
import { loadPreview } from './preview-text.js';
import { requestLines } from './request-text.js';
import { openRequests, type Requests } from './requests.js';
import { SentAnswers } from './sent-answers.js';

/** `aep inbox`. */
export function inboxCommand(context: MonitorContext) {
  const command = clientCommand('inbox')
    .description('Review and answer the requests of your agents. In a script, it only lists them.')
    .option('--session <session...>', 'Only these sessions: their numbers, ids or titles')
    .option('--list', 'Only list the questions, also in a terminal')
    .option('-i, --interactive', 'Take answers from standard input, also in a script')
    .option('--watch', 'Wait for more questions after the last answer. Has no effect on a list')
    .option(...TOKEN_FLAG)
    .addHelpText('after', '\nExamples: aep inbox --watch\n          aep inbox --json --session s1');
  command.action(async (flags) => inbox(context, await withWholeIds(context, flags)));
  addSubcommands(command, [allowCommand(context), denyCommand(context), answerCommand(context)]);
  return command;
}

type InboxFlags = FlagsOf<typeof inboxCommand>;

const DISPUTED =
  '  two questions have this id, so your answer could go to the wrong one: answer in the terminal of the agent';

const isTerminal = (context: MonitorContext): boolean =>
  context.stdin.isTTY && context.stdout.isTTY;

async function inbox(context: MonitorContext, flags: InboxFlags): Promise<void> {
  const onlyLists = flags.json ?? flags.list ?? false;
  if (flags.interactive === true && onlyLists) {
    throw new CliError('use --interactive without --json and --list', EXIT.usage);
  }
  const endpoint = await findEndpoint(context, flags);
  const requests = await openRequests(context, endpoint, flags.session);
  if (flags.interactive ?? (isTerminal(context) && !onlyLists)) {
    return answerAll(context, endpoint, requests, flags);
  }

  await requests.load();
  for (const { json, event } of requests.list()) {
    await (flags.json === true ? context.print(json) : show(context, event, requests, endpoint));
  }
  if (requests.list().length === 0) context.say('no agent waits for an answer');
}

/** A question as a person has seen it. */
interface Shown {
  /** With its real text, if this caller may have that. */
  readonly event: AepEvent;
  /** Why it cannot be allowed here, if there is a reason. */
  readonly allowProblem: string | undefined;
}

/** Prints a question. */
async function show(
  context: MonitorContext,
  event: AepEvent,
  requests: Requests,
  endpoint: Endpoint,
): Promise<Shown> {
  const preview = await loadPreview(context, endpoint, event);
  const allowProblem = findAllowProblem(shownIn(event.data), preview !== undefined);
  const real = event.data ? { ...event, data: withRealText(event.data, preview) } : event;
  await context.print(requestLines(real, Date.now(), preview));
  if (requests.isDisputed(event)) await context.print(paint.red(DISPUTED));
  if (isAnswerable(event) === false) {
    await context.print('  answer it in the terminal of the agent');
  } else if (allowProblem !== undefined) await context.print(paint.red(`  ${allowProblem}`));
  return { event: real, allowProblem };
}

/** Asks for the answer to each open question, oldest first. */
async function answerAll(
  context: MonitorContext,
  endpoint: Endpoint,
  requests: Requests,
  { session, watch }: InboxFlags,
): Promise<void> {
  const changed = new Wakeup();
  const sent = new SentAnswers(() => changed.wake());
  const onEvent = (wire: WireEvent, isResult: boolean): void => {
    sent.push(wire.event, isResult);
    requests.update(wire).then(
      () => changed.wake(),
      (error: unknown) =>
        context.sayOnce(`aep: warning: the list may be stale: ${toCliError(error).message}`),
    );
  };
  const stopped = new AbortController();
  // Subscribe before loading, so that no request is missed in between.
  await using link = await openLink(context, endpoint, {
    filter: defined({ type: [...REQUEST_TYPES, 'control.rejected'], session }),
    onEvent,
    onStopped() {
      stopped.abort(new CliError('the collector has stopped'));
      changed.wake();
    },
  });
  using input = openInput(context, isTerminal(context), changed);
  await requests.load();

  /** Returns false if the person quits. */
  async function answerOne(event: AepEvent, shown: Shown): Promise<boolean> {
    // Another person may answer first, or the question may expire.
    const isOver = (): boolean => !requests.has(event) || requests.isDisputed(event);
    const dialogue: Dialogue = {
      ask: (question) => input.ask(question, isOver),
      tell: (line) => void context.print(line),
    };
    while (!isOver()) {
      const answer = await askAnswer(shown.event, dialogue, shown.allowProblem);
      if (isOver()) break;
      // The only strings are `skip` and `quit`.
      if (typeof answer === 'string') return answer === 'skip';
      sent.add(event);
      const { outcome } = await link.send(
        event.session ?? '',
        (sender, window) => sender.respond(event, answer, window),
        requests.route(event, answer),
      );
      await context.print(outcome.type === 'accepted' ? 'sent' : outcomeText(outcome));
      if (outcome.type !== 'accepted') sent.delete(event);
      // After an invalid answer, the question stays open.
      if (outcome.type !== 'rejected' || outcome.reason !== 'invalid') return true;
    }

    await context.print(['', requests.isDisputed(event) ? DISPUTED : requests.explainEnd(event)]);
    // Input for this question must not answer the next one.
    if (isTerminal(context)) await input.ask('Press Enter to continue: ');
    return true;
  }

  const seen = new Set<string>();
  const unseen = (): AepEvent | undefined =>
    requests.list().find(({ event }) => !seen.has(dedupeKey(event)))?.event;

  /** Prints the results of sent answers, until all have one or a question waits. */
  async function reportResults(): Promise<void> {
    for (;;) {
      const [result, ...more] = sent.takeResults();
      if (result !== undefined) await context.print([result, ...more]);
      else if (sent.isWaiting && !input.hasEnded() && unseen() === undefined) await changed.wait();
      else return;
    }
  }

  while (!input.hasEnded()) {
    await reportResults();
    const event = unseen();
    if (event === undefined) {
      const nobody = seen.size === 0 ? 'no agent' : 'no other agent';
      const hint = watch === true ? '. Press Ctrl-C to end' : '';
      context.say(`${nobody} waits for an answer${hint}`);
      if (watch !== true) return;
      while (!input.hasEnded() && unseen() === undefined) {
        stopped.signal.throwIfAborted();
        await changed.wait();
      }
      continue;
    }

    seen.add(dedupeKey(event));
    const shown = await show(context, event, requests, endpoint);
    // If a question does not say whether it takes commands, try it.
    if (isAnswerable(event) === false || requests.isDisputed(event)) continue;
    const wantsMore = await answerOne(event, shown);
    if (!wantsMore) return;
  }
}
