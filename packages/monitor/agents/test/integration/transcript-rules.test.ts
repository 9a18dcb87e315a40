// The rules of `withRules`, checked for every recorded transcript of every agent, and for each of
// these cut after any line. To add a case, put a `.jsonl` file in `recordings/<agent>/cases`.
import type { AepEvent } from '@aepkit/envelope';
import { buildActivity, type Change, findMessageText, plainType } from '@aepkit/model/activity';
import { elementsOf, own, ownString, tryParseJson } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { TRANSCRIPT_FORMATS } from '../../src/transcripts.js';
import { agents, findAll, readSteps, type RecordedTranscript, toEvents } from '../recorded.js';

const SUBAGENT_FILE = /[\\/](?:subagents[\\/]|agent-\w+\.jsonl|chats[\\/][^\\/]+[\\/])/;
const MARKUP = /^\s*(?:<\/?[a-z]+[-_][\w-]+[ >]|::[a-z-]+\{)|\[REDACTED]/m;

const at = (value: unknown, path: string): unknown => path.split('.').reduce(own, value);
const is = (value: unknown, path: string, expected: unknown) => at(value, path) === expected;
const textsIn = (content: unknown): unknown[] =>
  typeof content === 'string'
    ? [content]
    : elementsOf(content)
        .filter((part) => (own(part, 'type') ?? 'text') === 'text' && !own(part, 'thought'))
        .map((part) => own(part, 'text'));
/** Returns the texts at a path of a line, if that is one of the agent itself. */
const textsIf = (isOwn: unknown, line: unknown, path: string) =>
  isOwn === true ? textsIn(at(line, path)) : [];

const ofCopilot = (line: unknown) =>
  textsIf(is(line, 'type', 'assistant.message') && !own(line, 'agentId'), line, 'data.content');
const ofOpenCode = (line: unknown) =>
  own(line, 'subagent') || at(line, 'info.summary') === true
    ? []
    : [
        ...textsIf(is(line, 'info.role', 'assistant'), line, 'parts'),
        ...textsIf(is(line, 'message.type', 'assistant'), line, 'message.content'),
      ];

/** What the agent says in a line, found without its reader. */
const SAID: Readonly<Record<string, (line: unknown) => unknown[]>> = {
  'claude-code'(line) {
    const isOwn = !own(line, 'isSidechain') && !is(line, 'message.model', '<synthetic>');
    return textsIf(is(line, 'type', 'assistant') && isOwn, line, 'message.content');
  },
  cline: (line) =>
    textsIf(
      is(line, 'role', 'assistant') && !own(line, 'subagent') && !at(line, 'metadata.displayRole'),
      line,
      'content',
    ),
  codex: (line) => [
    ...textsIf(is(line, 'payload.type', 'agent_message'), line, 'payload.message'),
    ...(is(line, 'payload.item.type', 'AgentMessage')
      ? elementsOf(at(line, 'payload.item.content')).map((part) => own(part, 'text'))
      : []),
  ],
  'copilot-cli': ofCopilot,
  'gemini-cli': (line) => textsIf(is(line, 'type', 'gemini'), line, 'content'),
  kilocode: ofOpenCode,
  'kimi-code': (line) => textsIf(is(line, 'event.type', 'content.part'), line, 'event.part.text'),
  opencode: ofOpenCode,
  pi: (line) => textsIf(is(line, 'message.role', 'assistant'), line, 'message.content'),
  'qwen-code': (line) => textsIf(is(line, 'type', 'assistant'), line, 'message.parts'),
};

/** Returns the first line of each text of the agent. Some agents write a line again. */
function findSaid(agent: string, { path, lines }: RecordedTranscript): string[] {
  const values = lines.map((line) => tryParseJson(line));
  if (SUBAGENT_FILE.test(path) || at(values[0], 'payload.source.subagent')) return [];
  const records = new Map(values.map((line, index) => [own(line, 'id') ?? index, line]));
  return [...records.values()]
    .flatMap((line) => SAID[agent]?.(line) ?? [])
    .flatMap((text) => (typeof text === 'string' ? firstLine(text) : []))
    .filter((text) => text !== '');
}

function firstLine(text = ''): string {
  return text.trim().split('\n', 1).join('');
}

/** Returns the rules that the Events of a finished file break. */
function findFaults(all: readonly AepEvent[], said: readonly string[]): string[] {
  // An import stores each id once, and leaves out a message that the end of its turn repeats.
  const wanted = all.filter(({ data }) => data?.is_answer !== true).reverse();
  const events = new Map(wanted.map((event) => [event.id, event]));
  const rows = new Map<string, Change>();
  for (const [session = '', [first]] of Map.groupBy(wanted, (event) => event.session)) {
    buildActivity(first?.source ?? '', session, events.values(), (change) =>
      rows.set(`${session} ${change.kind} ${change.row.number}`, change),
    );
  }
  const changes = [...rows.values()];
  const turns = changes.flatMap(({ kind, row }) => (kind === 'turn' ? row : []));
  const calls = changes.flatMap(({ kind, row }) => (kind === 'call' ? row : []));
  const messages = changes.flatMap(({ kind, row }) => (kind === 'message' ? row : []));
  const textOf = ({ event }: { event: string }) => findMessageText(events.get(event)?.data) ?? '';
  const texts = messages.filter(({ kind }) => kind === 'text');
  const shown = texts.map((message) => firstLine(textOf(message)));
  const count = (list: readonly string[], text: string) => list.filter((t) => t === text).length;
  const work = [
    ...calls.flatMap(({ subagent, turn, startedAt: time }) => (subagent ? [] : { turn, time })),
    ...texts,
  ];
  const starts = [...events.values()].filter(({ type }) => plainType(type) === 'run.started');

  return [
    ...[...new Set(said)]
      .filter((text) => count(shown, text) !== count(said, text))
      .map((text) => `"${text}" is said ${count(said, text)}, shown ${count(shown, text)} times`),
    ...turns
      .filter(({ number, prompt }) => number > 1 && prompt === null)
      .map(({ number }) => `nobody has started turn ${number}`),
    ...turns
      .filter(({ outcome }) => outcome === 'failed')
      .filter(({ number, endedAt }) =>
        work.some(({ turn, time }) => turn === number && time > (endedAt ?? 0)),
      )
      .map(({ number }) => `turn ${number} has failed, but the agent worked on`),
    ...calls.filter(({ outcome }) => outcome === 'running').map(({ tool }) => `${tool} still runs`),
    ...[...starts.map(({ data }) => ownString(data, 'prompt') ?? ''), ...messages.map(textOf)]
      .filter((text) => MARKUP.test(text))
      .map((text) => `markup in "${text}"`),
  ];
}

it.for([...TRANSCRIPT_FORMATS])(
  'the transcripts of %s follow the rules, wherever they end',
  async ([name, load]) => {
    const agent = agents.find((each) => each.name === name)!;
    const format = await load();
    const files = await findAll(agent);
    expect(files.flatMap((file) => findSaid(name, file))).not.toEqual([]);
    const faults = new Map<string, string>();
    for (const file of files) {
      // Answers that were copied from another session count only there.
      const hasCopies = readSteps(agent, format, file).reader.copies !== 0;
      let previous = '';
      for (let count = 1; count <= file.lines.length; count += 1) {
        const cut = { ...file, lines: file.lines.slice(0, count) };
        const { steps } = readSteps(agent, format, cut);
        const said = hasCopies ? [] : findSaid(name, cut);
        // Most lines change nothing.
        const state = JSON.stringify([steps.length, steps.slice(-3), said]);
        if (state === previous) continue;
        previous = state;
        for (const fault of findFaults(toEvents(agent, steps, 'full'), said)) {
          if (!faults.has(fault)) faults.set(fault, `${file.path}, cut after line ${count}`);
        }
      }
    }
    expect(Object.fromEntries(faults)).toEqual({});
  },
);

/** Agents that also log errors from outside the turn, such as those of background requests. */
const LOGGED_ERRORS = {
  'copilot-cli': { id: 'late', type: 'session.error', data: { message: 'Offline' } },
  'qwen-code': {
    uuid: 'late',
    type: 'system',
    subtype: 'ui_telemetry',
    systemPayload: { uiEvent: { 'event.name': 'qwen-code.api_error', error_message: 'Offline' } },
  },
};

it.for(Object.entries(LOGGED_ERRORS))(
  'an error that %s logs fails a turn only before its answer',
  async ([name, error]) => {
    const agent = agents.find((each) => each.name === name)!;
    const format = await TRANSCRIPT_FORMATS.get(name)!();
    const file = (await findAll(agent)).find((each) => findSaid(name, each).length > 0)!;
    const findEnd = (lines: readonly string[]) =>
      toEvents(agent, readSteps(agent, format, { ...file, lines }).steps, 'full').findLast(
        ({ type }) => /^run\.\w+$/.test(type),
      )?.type;

    const changes = file.lines.map((line, index) => {
      const lines = file.lines.slice(0, index + 1);
      const late = JSON.stringify({ ...(JSON.parse(line) as object), ...error });
      return `${findEnd(lines)} → ${findEnd([...lines, late])}`;
    });
    expect(changes).toContain('run.cancelled → run.failed');
    expect(changes).toContain('run.finished → run.finished');
    expect(changes).not.toContain('run.finished → run.failed');
  },
);
