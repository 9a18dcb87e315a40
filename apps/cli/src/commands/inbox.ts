import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';

import { dedupeKey, type WireEvent } from '@aepkit/envelope';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, withExitCode } from '../command.js';
import { askAnswer, type Talk } from '../control/ask-answer.js';
import { type ControlLink, openLink, outcomeText, storedEvents } from '../control/control-link.js';
import { createOpenRequests, type OpenRequests, REQUEST_TYPES } from '../control/open-requests.js';
import { fieldLines, isAnswerable, requestLines } from '../control/request-text.js';
import { type Endpoint, findEndpoint } from '../endpoint.js';
import { TOKEN_FLAG, URL_FLAG } from '../flags.js';
import { withWholeIds } from '../history.js';
import { escapeText, painter, print, say } from '../terminal.js';

/** `aep inbox`. */
export const inboxCommand = new Command('inbox')
  .description('Answer the questions of your agents. In a script, it only lists them.')
  .option('--session <session...>', 'Only these sessions: their ids, or at least four first characters')
  .option('--list', 'Only list the questions, also in a terminal')
  .option('-i, --interactive', 'Take answers from standard input, also in a script')
  .option('--watch', 'Wait for more questions after the last answer')
  .option('--json', 'Print each question as a JSON object')
  .option(...URL_FLAG)
  .option(...TOKEN_FLAG)
  .addHelpText('after', '\nExamples: aep inbox --watch\n          aep inbox --json --session s1');
inboxCommand.action(withExitCode(async (flags) => inbox(await withWholeIds(flags))));

type InboxFlags = FlagsOf<typeof inboxCommand>;

/** Lists the open questions of agents. In a terminal, it also asks you for the answers. */
export async function inbox(flags: InboxFlags): Promise<number> {
  if (flags.interactive === true && (flags.json === true || flags.list === true)) throw new CliError('use --interactive without --json and --list', EXIT.usage);
  const endpoint = await findEndpoint(flags);
  const talks = flags.interactive ?? (process.stdin.isTTY && process.stdout.isTTY && flags.json !== true && flags.list !== true);
  return talks ? answerAll(endpoint, flags) : list(endpoint, flags);
}

function filterOf({ session }: InboxFlags, types: readonly string[]): { type: string[]; session?: string[] } {
  return { type: [...types], ...(session === undefined ? {} : { session: [...session] }) };
}

async function list(endpoint: Endpoint, flags: InboxFlags): Promise<number> {
  const requests = createOpenRequests();
  for await (const wire of storedEvents(endpoint, filterOf(flags, REQUEST_TYPES))) requests.push(wire);
  const open = requests.list();
  for (const wire of open) await show(wire, requests, flags.json === true);
  if (open.length === 0) say('no agent waits for an answer');
  return EXIT.ok;
}

async function show(wire: WireEvent, requests: OpenRequests, json = false): Promise<void> {
  if (json) {
    await print(wire.json);
    return;
  }
  const { event } = wire;
  const paint = painter(process.stdout);
  for (const line of [...requestLines({ event, now: Date.now(), paint }), ...fieldLines(event)]) await print(line);
  if (requests.isDisputed(event)) await print(paint.red(DISPUTED));
  if (isAnswerable(event) === false) await print('  answer it in the terminal of the agent');
}

const DISPUTED = '  two questions have this id, so your answer could go to the wrong one: answer in the terminal of the agent';

/** Result of asking for one answer. */
type Result = 'done' | 'skip' | 'quit';

async function answerAll(endpoint: Endpoint, flags: InboxFlags): Promise<number> {
  const requests = createOpenRequests();
  const changes = new EventTarget();
  // Subscribe before reading the stored Events, so that none is missed in between.
  const link = await openLink(endpoint, {
    filter: filterOf(flags, [...REQUEST_TYPES, 'control.accepted', 'control.rejected']),
    onEvent: (wire) => {
      requests.push(wire);
      changes.dispatchEvent(new Event('change'));
    },
  });
  const terminal = process.stdin.isTTY && process.stdout.isTTY;
  const reader = createInterface({ input: process.stdin, output: process.stdout, terminal });
  const gone = new AbortController();
  let code: number = EXIT.ok;
  reader.on('close', () => {
    gone.abort();
  });
  reader.on('SIGINT', () => {
    code = EXIT.interrupted;
    process.stdout.write('\n');
    reader.close();
  });
  const lines = lineReader(reader, gone.signal, terminal);
  try {
    for await (const wire of storedEvents(endpoint, filterOf(flags, REQUEST_TYPES))) requests.push(wire);
    const seen = new Set<string>();
    const unseen = (): WireEvent | undefined => requests.list().find(({ event }) => !seen.has(dedupeKey(event)));
    while (!lines.over()) {
      const next = unseen();
      if (next !== undefined) {
        if ((await answerOne({ wire: next, requests, changes, link, lines })) === 'quit') break;
        seen.add(dedupeKey(next.event));
        continue;
      }
      say(`${seen.size === 0 ? 'no agent waits' : 'no other agent waits'} for an answer${flags.watch === true ? '. Press Ctrl-C to end' : ''}`);
      if (flags.watch !== true) break;
      // If the input is a file, its next lines answer future questions.
      while (!lines.over() && unseen() === undefined) {
        await once(changes, 'change', gone.signal.aborted ? {} : { signal: gone.signal }).catch(() => undefined);
      }
    }
    return code;
  } finally {
    reader.close();
    await link.close();
  }
}

interface Answering {
  readonly wire: WireEvent;
  readonly requests: OpenRequests;
  readonly changes: EventTarget;
  readonly link: ControlLink;
  readonly lines: Lines;
}

async function answerOne({ wire, requests, changes, link, lines }: Answering): Promise<Result> {
  const { event } = wire;
  await show(wire, requests);
  if (isAnswerable(event) === false || requests.isDisputed(event)) return 'skip';
  // Another person may answer first, or the question may expire.
  const over = new AbortController();
  const watch = (): void => {
    if (!requests.has(event) || requests.isDisputed(event)) over.abort();
  };
  changes.addEventListener('change', watch);
  watch();
  const talk: Talk = {
    ask: (question) => lines.ask(question, over.signal),
    tell: (line) => {
      process.stdout.write(`${line}\n`);
    },
  };
  try {
    for (;;) {
      const asked = over.signal.aborted ? { type: 'skip' as const } : await askAnswer(event, talk);
      if (over.signal.aborted) {
        process.stdout.write(`\n${escapeText(requests.isDisputed(event) ? DISPUTED : endText(requests.endOf(event)?.type))}\n`);
        await lines.confirm();
        return 'done';
      }
      if (asked.type !== 'answer') return asked.type;
      const outcome = await link.command(event.session ?? '', (ackWindowMs) => link.sender.respond(event, asked.answer, ackWindowMs === undefined ? {} : { ackWindowMs }));
      talk.tell(outcomeText(outcome));
      // After an invalid answer, the question stays open.
      if (!(outcome.type === 'rejected' && outcome.reason === 'invalid')) return 'done';
    }
  } finally {
    changes.removeEventListener('change', watch);
  }
}

function endText(type: string | undefined): string {
  switch (type) {
    case 'attention.timeout':
      return 'the question has expired';
    case 'session.ended':
      return 'the session has ended';
    default:
      return 'the question was answered elsewhere';
  }
}

/** Lines of standard input. */
interface Lines {
  /** Asks for a line. Undefined if the input has ended, or the signal is aborted. */
  ask(question: string, signal: AbortSignal): Promise<string | undefined>;
  /** Waits for Enter after a question that has ended. Input for that question must not answer the next one. */
  confirm(): Promise<void>;
  /** Returns whether the input has ended. */
  over(): boolean;
}

function lineReader(reader: ReturnType<typeof createInterface>, gone: AbortSignal, terminal: boolean): Lines {
  const waiting: string[] = [];
  let take: ((line: string | undefined) => void) | undefined;
  reader.on('line', (line) => {
    if (take === undefined) waiting.push(line);
    else take(line);
  });
  gone.addEventListener('abort', () => take?.(undefined));
  const ask = (question: string, signal?: AbortSignal): Promise<string | undefined> => {
    if (terminal) {
      // Drop what was typed before the question appeared.
      waiting.length = 0;
      reader.setPrompt('');
      reader.write(null, { ctrl: true, name: 'e' });
      reader.write(null, { ctrl: true, name: 'u' });
    }
    reader.setPrompt(question);
    if (gone.aborted) process.stdout.write(question);
    else reader.prompt();
    const ready = waiting.shift();
    if (ready !== undefined || gone.aborted || signal?.aborted === true) return Promise.resolve(ready);
    return new Promise((resolve) => {
      const done = (line: string | undefined): void => {
        take = undefined;
        signal?.removeEventListener('abort', abort);
        resolve(line);
      };
      const abort = (): void => {
        done(undefined);
      };
      take = done;
      signal?.addEventListener('abort', abort, { once: true });
    });
  };
  return {
    ask,
    confirm: async () => {
      if (terminal) await ask('Press Enter to continue: ');
    },
    over: () => gone.aborted && waiting.length === 0,
  };
}
