// Turns the session files of Gemini CLI into steps: the calls that its hooks would have sent. A
// record is one message in such a file.
import {
  type AgentMessage,
  countOutput,
  errorEvent,
  hasText,
  type HookEvent,
  messageEvent,
  messageText,
  nameEvent,
  objects,
  own,
  ownCount,
  ownString,
  ownTime,
  parsePayload,
  rewindEvent,
  type StepParts,
  type SubagentFiles,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
  transcriptStep,
  TurnStarts,
  usageEvent,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap, ignoreErrors, isObject, utf8Length } from '@aepkit/utils';

import { AGENT } from './adapter.js';
import { readDisplay } from './diffs.js';

/**
 * Maximum number of records that a reader remembers to skip duplicates. A forgotten record repeats
 * its steps, but each step id counts only once.
 */
const MAX_RECORDS = 20_000;

/** `chats/{session}/{subagent}.jsonl` */
const SUBAGENT = /[\\/]chats[\\/]([^\\/]+)[\\/][^\\/]+$/;

/** The name of a file ends with the first characters of the id of its session. */
const SESSION_OF_FILE = /session-[\dT-]+-([\da-f]{8})\.jsonl$/;

/**
 * The agent's first message tells the model where it works, unless the setting
 * `context.includeDirectoryTree` is off.
 */
const CONTEXT = /^(?:<session_context>\s*)?This is the Gemini CLI\. We are setting up the context/;
const FOLDER =
  /(?:currently working in the directory: |\*\*Workspace Directories:\*\*\n {2}- )(\S.*)/;
/** After such a notice, the text before it was not the answer. */
const BROKE_OFF = /^(?:Request cancelled|User cancelled|\[API Error)/;
/** The agent sends this when a response has broken off. */
const CONTINUE = /^System: Please continue\.$/;
const CANCELLED = /^(?:Request|User) cancelled/;
const API_ERROR = /^\[(API Error.*)\]/s;
/** Words with which the model says what it does next. */
const ANNOUNCEMENT =
  /\b(?:I will|I['’]ll|I am going to|I['’]m going to|let me(?! know)|let['’]s)\b/i;
/** Average number of characters in a token of English text. */
const TOKEN_CHARS = 4;
/** Number of tokens in a short tool call. */
const CALL_TOKENS = 8;
/**
 * Records that the agent makes itself have a digest as id. Those of a person and of the model have
 * a UUID.
 */
const GENERATED_ID = /^[\da-f]{32}$/;

/**
 * The transcripts of Gemini CLI: a file for each session, and one for each subagent.
 *
 * @example
 * const reader = transcript.createReader('shop/chats/session-1.jsonl');
 * const steps = lines.flatMap((line) => reader.read(line) ?? []);
 */
export const transcript: TranscriptFormat = {
  // Despite its name, `~/.gemini/tmp` is where the agent stores its sessions.
  folders: ['tmp'],
  files: /^[^/]+\/chats\/(?:[^/]+\/)?[^/]+\.jsonl?$/,
  cwdFile: '../.project_root',
  createReader: (path = '', cwd) =>
    path.endsWith('.json') ? documentReader(new Reader('', cwd)) : new Reader(path, cwd),
};

class Reader implements TranscriptReader {
  /** Transcripts do not name the version of the agent. */
  readonly version = undefined;
  /** Session that a subagent works for. */
  readonly #parent: string | undefined;
  #session: string | undefined;
  #isSubagent: boolean;
  #startedAt = 0;
  #cwd: string | undefined;
  #run: string | undefined;
  /** The latest text of the agent, unless it has used a tool since. */
  #lastMessage: { readonly id: string; readonly time: number; readonly text: string } | undefined;
  /** The summary of the session. If it comes before the first prompt, it waits for that. */
  #title: string | undefined;
  #time = 0;
  readonly #starts = new TurnStarts();
  /** Records that were read, by id. `counted`: its tokens were reported, too. */
  readonly #records = new BoundedMap<'seen' | 'counted'>(MAX_RECORDS);
  readonly #calls = new BoundedMap<true>(MAX_RECORDS);

  constructor(path: string, cwd: string | undefined) {
    this.#parent = SUBAGENT.exec(path)?.[1];
    // These count if the file lacks its first line.
    this.#isSubagent = this.#parent !== undefined;
    this.#session = this.#parent ?? SESSION_OF_FILE.exec(path)?.[1];
    this.#cwd = cwd;
  }

  read(text: string): readonly TranscriptStep[] | undefined {
    const line = ignoreErrors(() => parsePayload(text));
    if (!isObject(line)) return undefined;
    if (typeof line.sessionId === 'string') return this.#readHeader(line, line.sessionId);
    if (this.#session === undefined) return undefined;
    if (!Object.keys(line).some((name) => name.startsWith('$'))) return this.#readRecord(line);
    if (typeof line.$rewindTo === 'string') return this.#rewindTo(line.$rewindTo);
    // A line with an operator such as `$set` changes the session. Resuming writes all messages
    // again in this way.
    return this.#readChanges(line.$set);
  }

  /** The line has no time of its own. */
  #rewindTo(record: string): readonly TranscriptStep[] {
    const time = this.#time;
    const rewind = this.#starts.rewindTo(record, time + 1);
    if (rewind === undefined) return [];
    return [
      this.#step('Rewind', { id: `rewind ${record}`, time, event: rewindEvent(AGENT, rewind) }),
    ];
  }

  #readChanges(changes: JsonValue | undefined): readonly TranscriptStep[] {
    const messages = objects(own(changes, 'messages'));
    const steps = messages.flatMap((message) => this.#readRecord(message) ?? []);
    const title = ownString(changes, 'summary')?.trim() ?? '';
    if (title === '' || this.#isSubagent) return steps;
    this.#title = title;
    return [...steps, ...this.#reportTitle()];
  }

  #reportTitle(): readonly TranscriptStep[] {
    const title = this.#title;
    if (title === undefined || this.#run === undefined) return [];
    this.#title = undefined;
    const id = `title ${String(this.#session)} ${title}`;
    return [this.#step('Title', { id, time: this.#time, event: nameEvent(AGENT, title) })];
  }

  end(): readonly TranscriptStep[] {
    const last = this.#lastMessage;
    this.#lastMessage = undefined;
    if (last === undefined || this.#run === undefined) return [];
    // The mapping of the hook `AfterAgent` leaves out the answer, so this step brings its own
    // Event.
    return [
      this.#step('AfterAgent', {
        id: `end ${this.#run}`,
        time: last.time,
        event: { type: 'run.finished', data: { summary: last.text }, endsCalls: true },
      }),
    ];
  }

  subagents(): SubagentFiles | undefined {
    return this.#session === undefined ? undefined : { folder: this.#session };
  }

  #readHeader(header: JsonValue, session: string): readonly TranscriptStep[] {
    // A person may have joined the files of several sessions.
    const isOther = session !== this.#session;
    const steps = isOther ? this.end() : [];
    if (isOther) this.#run = undefined;
    this.#isSubagent = ownString(header, 'kind') === 'subagent';
    this.#session = this.#isSubagent ? this.#parent : session;
    this.#startedAt = ownTime(header, 'startTime') || 0;
    // A file of an older version is a single line if it was written without indentation.
    return [...steps, ...this.#readChanges(header)];
  }

  /** Returns undefined for a record of an unknown form. */
  #readRecord(record: JsonValue): readonly TranscriptStep[] | undefined {
    const id = ownString(record, 'id');
    const type = ownString(record, 'type');
    const time = ownTime(record);
    if (id === undefined || Number.isNaN(time) || time < 0) return undefined;
    this.#time = Math.max(this.#time, time);
    if (type === 'gemini') return this.#readResponse(record, id, time);
    if (type === 'user') return this.#readUser(record, id, time);
    return type === 'info' || type === 'warning' || type === 'error'
      ? this.#readNotice(record, id, time)
      : undefined;
  }

  #readNotice(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    if (this.#records.has(id)) return [];
    this.#records.set(id, 'seen');
    const text = messageText(own(record, 'content')) ?? '';
    const said = BROKE_OFF.test(text) ? this.#reportLastMessage() : [];
    if (this.#run === undefined) return said;
    if (CANCELLED.test(text)) {
      const event: HookEvent = { type: 'run.cancelled', data: { by: 'user' } };
      return [...said, this.#step('Interrupt', { id: `end ${this.#run}`, time, event })];
    }
    const message = API_ERROR.exec(text)?.[1];
    if (message === undefined) return said;
    const end: HookEvent = {
      type: 'run.failed',
      data: { reason: 'error', error: { message } },
      endsCalls: true,
    };
    // Hooks report this turn as finished, so the error also gets a step of its own.
    return [
      ...said,
      this.#step('AfterAgent', { id: `end ${this.#run}`, time, event: end }),
      this.#step('Status', { id: `error ${this.#run}`, time, event: errorEvent(AGENT, message) }),
    ];
  }

  #readUser(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const prompt = messageText(own(record, 'content'));
    if (this.#records.has(id) || this.#isSubagent || prompt === undefined) return [];
    this.#records.set(id, 'seen');
    if (GENERATED_ID.test(id) || CONTEXT.test(prompt)) {
      // Prefer the folder in this message to the one from `.project_root`, which is in lower case
      // on Windows.
      this.#cwd = FOLDER.exec(prompt)?.[1] ?? this.#cwd;
      return [];
    }
    // `content` also has the files that the prompt names, and what a command stands for.
    const typed = messageText(own(record, 'displayContent')) ?? prompt;
    return this.#startTurn(id, time, CONTINUE.test(prompt) ? undefined : typed);
  }

  #startTurn(id: string, time: number, prompt?: string): readonly TranscriptStep[] {
    const steps = [...this.end()];
    this.#starts.add(time, id);
    if (this.#run === undefined) {
      steps.push(
        this.#step('SessionStart', {
          id: `session ${String(this.#session)}`,
          time: this.#startedAt || time,
          members: {
            cwd: this.#cwd,
          },
        }),
      );
    }
    this.#run = id;
    const start = this.#step('BeforeAgent', { id: `prompt ${id}`, time, members: { prompt } });
    return [...steps, start, ...this.#reportTitle()];
  }

  /**
   * When the calls of an answer have ended, the agent writes its record again, with the calls.
   * After resuming, tokens and calls can be missing.
   */
  #readResponse(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const isNew = !this.#records.has(id);
    if (isNew) this.#records.set(id, 'seen');
    // A file can lack its beginning. Its first answer then gets a turn without a prompt.
    const lacksTurn =
      this.#run === undefined && !this.#isSubagent && isObject(own(record, 'tokens'));
    const start = lacksTurn ? this.#startTurn(id, time) : [];
    const steps = [...start, ...this.#countTokens(record, id, time)];
    // Of a subagent, only the tokens count. Its work appears as one call: that of the tool that
    // started it.
    if (this.#isSubagent) return steps;

    const calls = objects(own(record, 'toolCalls'));
    const said = isNew ? this.#readMessages(record, id, time) : [];
    return [...steps, ...said, ...calls.flatMap((call) => this.#readCall(call, time))];
  }

  /** Hooks leave out the answer, so a text that may be the answer is reported at once. */
  #readMessages(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const thoughts = objects(own(record, 'thoughts')).map(toThought).join('\n\n');
    const text = messageText(own(record, 'content')) ?? '';
    const isAnswer =
      text !== '' &&
      objects(own(record, 'toolCalls')).length === 0 &&
      !announcesCall(text, ownCount(own(record, 'tokens'), 'output'));

    const earlier = this.#reportLastMessage();
    if (isAnswer) this.#lastMessage = { id, time, text };
    return [
      ...earlier,
      ...this.#reportMessage({ id: `${id}.thinking`, kind: 'reasoning', text: thoughts }, time),
      ...this.#reportMessage({ id, text, isAnswer }, time),
    ];
  }

  /** Reports a text again that was not the answer after all. It has the same id, so one counts. */
  #reportLastMessage(): readonly TranscriptStep[] {
    const last = this.#lastMessage;
    this.#lastMessage = undefined;
    return last === undefined ? [] : this.#reportMessage(last, last.time);
  }

  #reportMessage(message: AgentMessage, time: number): readonly TranscriptStep[] {
    if (!hasText(message)) return [];
    const event = messageEvent(AGENT, message);
    return [this.#step('Message', { id: `message ${message.id}`, time, event })];
  }

  #countTokens(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const tokens = own(record, 'tokens');
    if (this.#records.get(id) === 'counted' || tokens === undefined || tokens === null) return [];
    this.#records.set(id, 'counted');

    const count = (name: string): number => ownCount(tokens, name);
    const input = count('input') + count('tool');
    const reasoning = count('thoughts');
    const usage = {
      model: ownString(record, 'model'),
      input,
      output: countOutput({ input, output: count('output'), reasoning, total: count('total') }),
      cacheRead: count('cached'),
    };
    if (usage.input + usage.output === 0) return [];
    return [this.#step('Answer', { id: `answer ${id}`, time, event: usageEvent(AGENT, usage) })];
  }

  #readCall(call: JsonValue, time: number): readonly TranscriptStep[] {
    const id = ownString(call, 'id');
    const name = ownString(call, 'name');
    const status = ownString(call, 'status');
    if (id === undefined || name === undefined || this.#calls.has(id)) return [];
    this.#calls.set(id, true);
    const said = this.#reportLastMessage();

    const tool = { tool_name: name, tool_input: own(call, 'args') ?? null };
    const start = this.#step('BeforeTool', { id: `call ${id}`, time, members: tool });
    // A denied call has no result. `AfterAgent` ends it, as with hooks.
    if (status === 'cancelled') return [...said, start];

    const [result] = [own(call, 'result')].flat();
    const response = own(own(result, 'functionResponse'), 'response');
    const error =
      status === 'error' ? { error: { message: ownString(response, 'error') ?? '' } } : {};
    const endedAt = ownTime(call) || time;
    return [
      ...said,
      start,
      this.#step('AfterTool', {
        id: `result ${id}`,
        time: endedAt,
        members: {
          ...tool,
          tool_response: {
            llmContent: own(response, 'output') ?? null,
            ...readDisplay(call),
            ...error,
          },
        },
      }),
    ];
  }

  #step(hook: string, parts: StepParts): TranscriptStep {
    const common = { session_id: this.#session, hook_event_name: hook, run: this.#run };
    return transcriptStep(common, parts);
  }
}

function toThought(thought: JsonValue): string {
  const subject = ownString(thought, 'subject') ?? '';
  const description = ownString(thought, 'description') ?? '';
  return subject === '' ? description : `**${subject}** ${description}`;
}

/**
 * Returns whether a message came with a call that is not in its record. The agent writes a call
 * only after the call has ended, so a killed agent leaves it out. The only trace is that the model
 * wrote more tokens than the message needs.
 */
function announcesCall(text: string, outputTokens: number): boolean {
  // In any language, a token has at least one byte. So the text alone cannot have this many tokens.
  if (outputTokens > utf8Length(text) + 2 * CALL_TOKENS) return true;
  // The average is only a guess, so the message must also be a single line that announces an
  // action.
  return (
    outputTokens > text.length / TOKEN_CHARS + CALL_TOKENS &&
    !text.trim().includes('\n') &&
    ANNOUNCEMENT.test(text)
  );
}

/**
 * A longer message is cut off. It is then invalid JSON, and counts as a line of an unknown form.
 */
const MAX_MESSAGE_CHARS = 8_388_608;
const SESSION = /^ {2}("sessionId": ".*"),$/;
const SUMMARY = /^ {2}("summary": ".*"),?$/;

/**
 * Reads a transcript of older versions: one JSON document, indented by two spaces. Each message has
 * the form of one line of later versions, so the reader `lines` gets the messages one by one.
 */
function documentReader(lines: TranscriptReader): TranscriptReader {
  let message: string | undefined;
  const read = (line: string): readonly TranscriptStep[] | undefined => {
    if (message === undefined) {
      if (line === '    {') message = '{';
      const session = SESSION.exec(line)?.[1];
      if (session !== undefined) return lines.read(`{${session}}`);
      const summary = SUMMARY.exec(line)?.[1];
      if (summary !== undefined) return lines.read(`{"$set":{${summary}}}`);
      if (line.startsWith('{"')) return lines.read(line);
      return /^(?: {2}|[{}]$)/.test(line) ? [] : undefined;
    }
    if (line.startsWith('    }')) {
      const steps = lines.read(`${message}}`);
      message = undefined;
      return steps;
    }
    if (message.length < MAX_MESSAGE_CHARS) message += line;
    return [];
  };
  return { version: undefined, read, end: () => lines.end() };
}
