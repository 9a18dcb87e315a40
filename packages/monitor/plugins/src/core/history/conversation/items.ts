// Turns entries into API items, which is the only point where their text is read from Events.
import type { StoredRow } from '@aepkit/history';
import {
  findMessageText,
  findQuestions,
  findSubagentReport,
  findSubagentTask,
  findToolAction,
  GUARDRAIL_SUBJECT,
  nameDecision,
  pickWork,
  shortenPaths,
  sumLines,
  type Todo,
  toOutcome,
  viewCall,
  viewTurn,
} from '@aepkit/model/activity';
import type { Call, ConversationItem } from '@aepkit/model/api';
import { own, ownString } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { viewRequest } from '../views.js';
import { sumByFile } from './changed-files.js';
import type { CallsEntry, Entry } from './entries.js';
import type { CallRow, TurnRow } from './session-rows.js';
import type { OpenSession } from './sessions.js';

/** Number of entries whose Events are read at the same time. */
const BATCH_ENTRIES = 25;
/** Number of files that an item names. */
const MAX_FILES = 20;
/** Number of reads or searches that an item names. */
const MAX_NAMES = 3;
const COMPACTED = 'The agent compacted the conversation';
const REWOUND = 'This turn was taken back';

type BodyOf<Item> = Item extends unknown ? Omit<Item, 'id' | 'time' | 'turn'> : never;
type ItemBody = BodyOf<ConversationItem>;

/** Yields an item per entry, truncating each text to `chars`. */
export async function* readItems(
  session: OpenSession,
  entries: readonly Entry[],
  chars: number,
): AsyncGenerator<ConversationItem> {
  const reader = new ItemReader(session, chars);
  const slices = new Slices();
  for (let start = 0; start < entries.length; start += BATCH_ENTRIES) {
    const batch = entries.slice(start, start + BATCH_ENTRIES);
    yield* await Promise.all(batch.map((entry) => reader.read(entry)));
    await slices.next();
  }
}

/** Formats a call for the API, with paths relative to the session's folder. */
export function viewSessionCall({ rows, status }: OpenSession, call: StoredRow<'calls'>): Call {
  const text = call.text === null ? null : shortenPaths(call.text, rows.activity.folder);
  return { ...viewCall(call, status), text };
}

export function viewTodos(todos: readonly Todo[]): { text: string; status: Todo['status'] }[] {
  return todos.map(({ text, status }) => ({ text, status }));
}

class ItemReader {
  readonly #session: OpenSession;
  readonly #chars: number;
  #editsByCall: ReadonlyMap<number, readonly StoredRow<'edits'>[]> | undefined;

  constructor(session: OpenSession, chars: number) {
    this.#session = session;
    this.#chars = chars;
  }

  async read(entry: Entry): Promise<ConversationItem> {
    const { id, time, turn, fold } = entry;
    return { id, time, turn, fold, ...(await this.#readBody(entry)) };
  }

  async #readBody(entry: Entry): Promise<ItemBody> {
    switch (entry.kind) {
      case 'start':
        return await this.#readStart(entry.row);
      case 'taken-back':
        return this.#toNotice(REWOUND);
      case 'end':
        return await this.#readEnd(entry.row);
      case 'message':
        return await this.#readMessage(entry.row);
      case 'request': {
        const { text: question, tool, answer } = entry.row;
        const label =
          tool === GUARDRAIL_SUBJECT ? nameDecision({ decision: answer, tool }).label : undefined;
        const request = viewRequest(entry.row);
        return { kind: 'question', questions: [{ question, answer: label ?? answer }], request };
      }
      case 'commit': {
        const { kind, ref, branch, title } = entry.row;
        return kind === 'commit' ? { kind, hash: ref, branch, title } : { kind, url: ref, title };
      }
      case 'calls':
        return await this.#summarizeCalls(entry);
      case 'edits':
        return this.#sumEdits(entry);
      default:
        return await this.#readCall(entry);
    }
  }

  async #readStart({ startEvent }: TurnRow): Promise<ItemBody> {
    const data = await this.#session.readData(startEvent);
    const kind = data?.trigger === 'agent' ? 'notice' : 'prompt';
    return { kind, ...this.#truncate(ownString(data, 'prompt')), startsTurn: true };
  }

  async #readEnd({ number }: TurnRow): Promise<ItemBody> {
    const row = (await this.#session.readRows('turns', [number])).get(number);
    if (row === undefined) return this.#toNotice();
    const turn = viewTurn(row, this.#session.status);
    const data = await this.#session.readData(turn.endEvent);
    return {
      kind: 'end',
      ...this.#truncate(ownString(own(data, 'error'), 'message')),
      ...pickWork(turn),
      outcome: toOutcome(turn.outcome) ?? 'interrupted',
      // As in the agent's terminal, waiting for a person doesn't count.
      ms: Math.max(0, (turn.endedAt ?? 0) - turn.startedAt - turn.waitedMs),
    };
  }

  async #summarizeCalls({ calls }: CallsEntry): Promise<ItemBody> {
    // Count repeated reads of a file only once.
    const distinct = new Map(
      calls.map(({ inputDigest, number }) => [inputDigest ?? number, number]),
    );
    const numbers = [...distinct.values()].slice(0, MAX_NAMES);
    const rows = await this.#session.readRows('calls', numbers);
    const sampleRows = numbers.flatMap((number) => rows.get(number) ?? []);
    const texts = sampleRows.map((row) => viewSessionCall(this.#session, row).text);
    const names = [...new Set(texts)].filter((text) => text !== null);
    return {
      kind: 'calls',
      action: findToolAction(calls[0].tool) === 'read' ? 'read' : 'search',
      count: calls.length,
      names,
      nameCount: distinct.size - (names.length === 0 ? 0 : texts.length - names.length),
      ms: sumMs(calls),
    };
  }

  async #readMessage({ kind, event, subagent }: StoredRow<'messages'>): Promise<ItemBody> {
    if (kind === 'compaction') return this.#toNotice(COMPACTED);
    const text = this.#truncate(findMessageText(await this.#session.readData(event)));
    if (kind === 'prompt') return { kind, ...text, startsTurn: false };
    if (kind === 'plan') return { kind, ...text, call: null, request: null };
    // The call that started this subagent is unknown, so show its text as a notice.
    const isBySubagent = kind === 'report' || (kind === 'text' && subagent !== null);
    if (isBySubagent) return { kind: 'notice', ...text, startsTurn: false };
    return { kind: kind === 'thinking' ? kind : 'text', ...text };
  }

  #sumEdits({ calls, request }: CallsEntry): ItemBody {
    const { edits: allEdits, activity } = this.#session.rows;
    this.#editsByCall ??= Map.groupBy(allEdits.values(), ({ call }) => call);
    const edits = calls.flatMap(({ number }) => this.#editsByCall?.get(number) ?? []);
    const files = sumByFile(edits, activity.folder);
    return {
      kind: 'edits',
      count: calls.length,
      files: files.slice(0, MAX_FILES),
      fileCount: files.length,
      ...sumLines(files),
      request: request === undefined ? null : viewRequest(request),
    };
  }

  /** For a call that failed repeatedly, shows the last attempt. */
  async #readCall(entry: CallsEntry): Promise<ItemBody> {
    const { number } = entry.calls.at(-1) ?? entry.calls[0];
    const row = (await this.#session.readRows('calls', [number])).get(number);
    // The session is being rebuilt, or was deleted.
    if (row === undefined) return this.#toNotice();

    const call = viewSessionCall(this.#session, row);
    const request = entry.request === undefined ? null : viewRequest(entry.request);
    if (entry.kind === 'call') {
      return { kind: 'call', call, count: entry.calls.length, ms: sumMs(entry.calls), request };
    }

    const { input, result } = await this.#session.readPayload(row);
    if (entry.kind === 'question') {
      const questions = findQuestions(input, result).map(({ question, answer }) => ({
        question,
        answer: this.#truncate(answer ?? undefined).text,
      }));
      return { kind: 'question', questions, request };
    }
    if (entry.kind === 'plan') {
      // A person can edit the plan before they approve it.
      const plan = ownString(result, 'plan') ?? ownString(input, 'plan');
      return { kind: 'plan', ...this.#truncate(plan), call, request };
    }
    const title = findSubagentTask(input);
    return {
      kind: 'subagent',
      title,
      call,
      ...(await this.#readSubagentWork(entry, findSubagentReport(result))),
    };
  }

  /** @param result the report from the call's result, which background subagents don't have */
  async #readSubagentWork({ calls: [call], work }: CallsEntry, result: string | undefined) {
    const { calls = [], report } = work ?? {};
    if (report === undefined) {
      return {
        ...this.#truncate(result),
        count: calls.length,
        ms: result === undefined ? null : call.ms,
      };
    }
    const text = findMessageText(await this.#session.readData(report.event));
    return {
      ...this.#truncate(text),
      count: calls.length,
      ms: Math.max(0, report.time - call.startedAt),
    };
  }

  #toNotice(text?: string): ItemBody {
    return { kind: 'notice', ...this.#truncate(text), startsTurn: false };
  }

  #truncate(text: string | undefined): { text: string | null; chars: number } {
    if (text === undefined) return { text: null, chars: 0 };
    // Don't leave half of a surrogate pair.
    return { text: text.slice(0, this.#chars).replace(/[\uD800-\uDBFF]$/, ''), chars: text.length };
  }
}

function sumMs(calls: readonly CallRow[]): number {
  return calls.reduce((sum, { ms }) => sum + (ms ?? 0), 0);
}
