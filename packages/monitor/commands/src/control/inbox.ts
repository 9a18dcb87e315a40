import { isAnswerable, REQUEST_TYPES } from '@aepkit/client/control';
import {
  addSubcommands,
  clientCommand,
  CliError,
  type Endpoint,
  findEndpoint,
  type FlagsOf,
  oneLine,
  paint,
  stringWidth,
  toCliError,
  TOKEN_FLAG,
  UsageError,
} from '@aepkit/commands';
import { openLink, outcomeText } from '@aepkit/commands/control';
import { type AepEvent, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { findAllowProblem, withRealText } from '@aepkit/model/preview';
import { shownIn } from '@aepkit/taxonomy/internal';
import { capitalize, defined, Wakeup } from '@aepkit/utils';

import { connect } from '../client/api.js';
import { hasTerminal, type MonitorContext } from '../context.js';
import { terminalWidth } from '../sessions/table.js';
import { openInput } from './answer-input.js';
import { askAnswer, type Dialogue, type RequestView } from './ask-answer.js';
import { allowCommand, answerCommand, denyCommand } from './inbox-answer.js';
import { loadPreview } from './preview-text.js';
import { loadContext } from './request-context.js';
import { formatAnswerCommand, requestLines } from './request-text.js';
import { openRequests, type Requests } from './requests.js';
import { SentAnswers } from './sent-answers.js';

export function inboxCommand(context: MonitorContext) {
  const command = clientCommand('inbox')
    .description("Review and answer your agents' requests. In a script, it only lists them.")
    .option('--session <session...>', 'Only these sessions: their numbers, ids or titles')
    .option('--list', 'Only list the requests, even in a terminal')
    .option('-i, --interactive', 'Read answers from standard input, even in a script')
    .option('--watch', 'Keep waiting for new requests after the last answer')
    .option(...TOKEN_FLAG)
    .addHelpText(
      'after',
      '\nAt any prompt, s skips the request and q quits.\n\nExamples: aep inbox --watch\n          aep inbox --json --session s1',
    );
  command.action((flags) => runInbox(context, flags));
  addSubcommands(command, [allowCommand(context), denyCommand(context), answerCommand(context)]);
  return command;
}

type InboxFlags = FlagsOf<typeof inboxCommand>;

/** Agents disconnect and reconnect without an Event. */
const POLL_MS = 3000;
const NO_REQUESTS = 'No open requests.';
const DISPUTED =
  "Two requests have this id, so your answer could go to the wrong one. Answer in the agent's terminal.";

async function runInbox(context: MonitorContext, flags: InboxFlags): Promise<void> {
  const onlyLists = flags.json ?? flags.list ?? false;
  if (flags.interactive === true && onlyLists) {
    throw new UsageError('use --interactive without --json and --list');
  }
  const endpoint = await findEndpoint(context, flags);
  const sessions = flags.session?.map(
    async (name) => (await context.local.resolveSession(name, flags)) ?? { session: name },
  );
  const requests = await openRequests(context, endpoint, sessions && (await Promise.all(sessions)));
  if (flags.interactive ?? (hasTerminal(context) && !onlyLists)) {
    return answerAll(context, endpoint, requests, flags);
  }

  await requests.load();
  const pendingRequests = requests.list();
  if (pendingRequests.length === 0) context.say(NO_REQUESTS);
  if (flags.json === true) return context.print(pendingRequests.map(({ json }) => json));
  for (const [index, { event }] of pendingRequests.entries()) {
    if (index > 0) await context.print('');
    await printCard(context, endpoint, requests, {
      event,
      position: `${index + 1} of ${pendingRequests.length}`,
    });
    if (!mayAnswer(requests, event)) continue;
    await context.print(paint.dim(`To answer: ${formatAnswerCommand(event)}`));
  }
}

/** A request that doesn't say whether it's answerable is worth a try. */
function mayAnswer(requests: Requests, event: AepEvent): boolean {
  return (
    isAnswerable(event) !== false && !requests.isDisputed(event) && !requests.disabledReason(event)
  );
}

type PrintedCard = RequestView & { readonly title: string };

async function printCard(
  context: MonitorContext,
  endpoint: Endpoint,
  requests: Requests,
  { event, position }: { readonly event: AepEvent; readonly position: string },
): Promise<PrintedCard> {
  const origin = await loadContext(connect(context, endpoint), event);
  const preview = await loadPreview(context, endpoint, event);
  const problem = findAllowProblem(shownIn(event.data), preview !== undefined);
  const allowProblem = problem && `${capitalize(problem)}.`;
  const request = event.data ? { ...event, data: withRealText(event.data, preview) } : event;
  const card = { ...origin, preview, position, now: Date.now(), width: terminalWidth(context) };
  await context.print(requestLines(request, card));
  if (requests.isDisputed(event)) await context.print(paint.red(DISPUTED));
  const directions = origin.resumeCommand ? ` To get there, run: ${origin.resumeCommand}` : '';
  const disabledReason = requests.disabledReason(event);
  if (isAnswerable(event) === false) {
    await context.print(`Answer this in the agent's terminal.${directions}`);
  } else if (disabledReason !== undefined) {
    await context.print(oneLine(disabledReason));
  } else if (allowProblem !== undefined) {
    await context.print(paint.red(allowProblem));
  }
  return { event: request, preview, allowProblem, title: origin.title };
}

/** Moves the keys to a line of their own, rather than letting the terminal break one of them. */
function fitPrompt(prompt: string, width: number): string {
  return stringWidth(prompt) < width - 1 ? prompt : prompt.replace(' [', '\n[');
}

/** Asks for the answer to each open request, oldest first. */
async function answerAll(
  context: MonitorContext,
  endpoint: Endpoint,
  requests: Requests,
  { session, watch }: InboxFlags,
): Promise<void> {
  const changed = new Wakeup();
  const sent = new SentAnswers(() => changed.wake());
  const update = (wire?: WireEvent): void => {
    requests.update(wire).then(
      () => changed.wake(),
      (error: unknown) =>
        context.sayOnce(`aep: warning: the list may be stale: ${toCliError(error).message}`),
    );
  };
  const stopController = new AbortController();
  // Subscribe before loading, so that no request is missed in between.
  await using link = await openLink(context, endpoint, {
    filter: defined({ type: [...REQUEST_TYPES, 'control.rejected'], session }),
    onEvent(wire, isResult) {
      sent.push(wire.event, isResult);
      update(wire);
    },
    onStopped() {
      stopController.abort(new CliError('the server has stopped'));
      changed.wake();
    },
  });
  using input = openInput(context, changed);
  await requests.load();
  using _poll = setInterval(() => {
    if (requests.list().length > 0) update();
  }, POLL_MS);

  const inbox = { context, endpoint, requests, link, input, sent, changed };
  await promptForRequests(inbox, { watch, signal: stopController.signal });
}

interface Inbox {
  readonly context: MonitorContext;
  readonly endpoint: Endpoint;
  readonly requests: Requests;
  readonly link: Awaited<ReturnType<typeof openLink>>;
  readonly input: ReturnType<typeof openInput>;
  readonly sent: SentAnswers;
  /** Woken by input, by a change to the requests, and by the result of an answer. */
  readonly changed: Wakeup;
}

async function promptForRequests(
  inbox: Inbox,
  { watch = false, signal }: { readonly watch: boolean | undefined; readonly signal: AbortSignal },
): Promise<void> {
  const { context, endpoint, requests, input, changed } = inbox;
  const seenKeys = new Set<string>();
  const unreachableKeys = new Set<string>();
  const listUnseen = () =>
    requests.list().filter(({ event, disabledReason }) => {
      const key = dedupeKey(event);
      // A request comes up again once its agent has reconnected.
      return !seenKeys.has(key) || (unreachableKeys.has(key) && disabledReason === undefined);
    });
  const isIdle = (): boolean => !input.hasEnded() && listUnseen().length === 0;

  while (!input.hasEnded()) {
    await reportResults(inbox, isIdle);
    const event = listUnseen()[0]?.event;
    if (event === undefined) {
      const state = seenKeys.size === 0 ? NO_REQUESTS : 'No more requests.';
      context.say(watch ? `${state} Watching for requests. Press Ctrl-C to quit.` : state);
      if (!watch) return;
      while (isIdle()) {
        signal.throwIfAborted();
        await changed.wait();
      }
      continue;
    }

    if (seenKeys.size > 0) await context.print('');
    seenKeys.add(dedupeKey(event));
    unreachableKeys.delete(dedupeKey(event));
    const position = `${seenKeys.size} of ${seenKeys.size + listUnseen().length}`;
    const card = await printCard(context, endpoint, requests, { event, position });
    const step = await answerOne(inbox, event, card);
    if (step === 'quit') return;
    if (step === 'unreachable') unreachableKeys.add(dedupeKey(event));
  }
}

/** Prints the results of sent answers, and waits for pending ones as long as `isIdle`. */
async function reportResults(
  { context, sent, changed }: Inbox,
  isIdle: () => boolean,
): Promise<void> {
  for (;;) {
    const results = sent.takeResults();
    if (results.length > 0) await context.print(results);
    else if (sent.isWaiting && isIdle()) await changed.wait();
    else return;
  }
}

async function answerOne(
  inbox: Inbox,
  event: AepEvent,
  card: PrintedCard,
): Promise<'next' | 'quit' | 'unreachable'> {
  const { context, requests, link, input, sent } = inbox;
  if (requests.disabledReason(event)) return 'unreachable';
  if (!mayAnswer(requests, event)) return 'next';
  // Someone else may answer first, the request may expire, or its agent may disconnect.
  const isOver = (): boolean => !requests.has(event) || !mayAnswer(requests, event);
  const dialogue: Dialogue = {
    ask: (question) => input.ask(fitPrompt(question, terminalWidth(context)), isOver),
    tell: (line) => void context.print(line),
  };
  while (!isOver()) {
    const answer = await askAnswer(card, dialogue);
    if (isOver()) break;
    // The only strings are `skip` and `quit`.
    if (typeof answer === 'string') return answer === 'skip' ? 'next' : 'quit';
    sent.add(event, { title: card.title, answer });
    const { outcome } = await link.send(
      event.session ?? '',
      (sender, window) => sender.respond(event, answer, window),
      requests.route(event, answer),
    );
    await context.print(outcome.type === 'accepted' ? paint.dim('Sending…') : outcomeText(outcome));
    if (outcome.type !== 'accepted') sent.delete(event);
    // After an invalid answer, the request stays open.
    if (outcome.type !== 'rejected' || outcome.reason !== 'invalid') return 'next';
  }

  return await reportInterruption(inbox, event);
}

async function reportInterruption({ context, requests, input }: Inbox, event: AepEvent) {
  const disabledReason = requests.disabledReason(event);
  const reason = disabledReason ?? `${capitalize(requests.explainEnd(event))}.`;
  await context.print(['', requests.isDisputed(event) ? DISPUTED : oneLine(reason)]);
  // Input for this request must not answer the next one.
  if (hasTerminal(context)) await input.ask('Press Enter to continue: ');
  return disabledReason === undefined ? 'next' : 'unreachable';
}
