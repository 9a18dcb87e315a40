// Converts Gemini CLI's session files to the equivalent hook calls. A "record" is one message.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { BoundedMap, ignoreErrors, isObject, utf8Length } from '@aepkit/utils';

import {
  type AgentMessage,
  countOutput,
  errorEvent,
  failureEvent,
  hasText,
  type HookEvent,
  isNumbered,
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
} from '../kit/index.js';
import { AGENT } from './adapter.js';
import { readDisplay } from './diffs.js';
import { documentReader } from './legacy-transcript.js';

/**
 * How many records to remember for deduplication. An evicted one repeats its steps, which is
 * harmless because step ids are deduplicated too.
 */
const MAX_RECORDS = 20_000;

/** `chats/{session}/{subagent}.jsonl` */
const SUBAGENT_PATH = /[\\/]chats[\\/]([^\\/]+)[\\/][^\\/]+$/;

/** File names end with a prefix of the session id. */
const SESSION_ID_IN_PATH = /session-[\dT-]+-([\da-f]{8})\.jsonl$/;

/** The first message includes the working folder, unless `context.includeDirectoryTree` is off. */
const CONTEXT = /^(?:<session_context>\s*)?This is the Gemini CLI\. We are setting up the context/;
const FOLDER =
  /(?:currently working in the directory: |\*\*Workspace Directories:\*\*\n {2}- )(\S.*)/;
/** These notices mean that the preceding text wasn't the answer. */
const INTERRUPTION_NOTICE = /^(?:Request cancelled|User cancelled|\[API Error)/;
/** The agent sends these when a response is cut off, or repeats itself. */
const CONTINUE = /^System: (?:Please continue\.$|Potential loop detected\. )/;
const SUMMARY_TAG = '<state_snapshot>';
/** The statuses of a call that has yet to end. */
const PENDING = ['validating', 'scheduled', 'awaiting_approval', 'executing'];
/** Call ids from the agent itself contain the time, so they're unique despite their counter. */
const TIMED_ID = /\d{13}/;
const CANCELLED = /^(?:Request|User) cancelled/;
const API_ERROR = /^\[(API Error.*)\]/s;
/** Phrases that the model uses to announce its next action. */
const ANNOUNCEMENT =
  /\b(?:I will|I['’]ll|I am going to|I['’]m going to|let me(?! know)|let['’]s)\b/i;
/** Average number of characters in a token of English text. */
const CHARS_PER_TOKEN = 4;
/** Number of tokens in a short tool call. */
const CALL_TOKENS = 8;
/** Generated records use a digest as their id, while user and model records use a UUID. */
const GENERATED_ID = /^[\da-f]{32}$/;

/**
 * Gemini CLI writes one file per session, and one per subagent. Versions 0.61.0 and 0.72.0 are
 * known, and so are the `.json` files of 0.15.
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
  /** Transcripts don't record the agent's version. */
  readonly version = undefined;
  unknownValues = 0;
  /** In a subagent's file, the parent session. */
  readonly #parent: string | undefined;
  #session: string | undefined;
  #isSubagent: boolean;
  #startedAt = 0;
  #cwd: string | undefined;
  #run: string | undefined;
  /** The user's latest prompt. It differs from `#run` once the agent has prompted itself. */
  #prompt: string | undefined;
  /** A compression reopens the session, then writes its summary and copies of what it keeps. */
  #compression: 'none' | 'possible' | 'copying' = 'none';
  /** The agent's latest text, unless it has called a tool since. */
  #pendingAnswer: { readonly id: string; readonly time: number; readonly text: string } | undefined;
  /** The session's summary, held back until the first prompt. */
  #title: string | undefined;
  #time = 0;
  readonly #starts = new TurnStarts();
  /** Records by id. `counted` means that their usage has been reported too. */
  readonly #records = new BoundedMap<'seen' | 'counted'>(MAX_RECORDS);
  /** The latest call by its record and id. `name` is unique in the file. */
  readonly #calls = new BoundedMap<{ name: string; endedAt?: number }>(MAX_RECORDS);
  readonly #callIds = new BoundedMap<true>(MAX_RECORDS);

  constructor(path: string, cwd: string | undefined) {
    this.#parent = SUBAGENT_PATH.exec(path)?.[1];
    // Fallbacks in case the header is missing.
    this.#isSubagent = this.#parent !== undefined;
    this.#session = this.#parent ?? SESSION_ID_IN_PATH.exec(path)?.[1];
    this.#cwd = cwd;
  }

  read(text: string): readonly TranscriptStep[] | undefined {
    const line = ignoreErrors(() => parsePayload(text));
    if (!isObject(line)) return undefined;
    if (typeof line.sessionId === 'string') return this.#readHeader(line, line.sessionId);
    if (this.#session === undefined) return undefined;
    if (!Object.keys(line).some((name) => name.startsWith('$'))) {
      return this.#isBookkeeping(line) ? [] : this.#readRecord(line);
    }
    this.#compression = own(line.$set, 'sessionId') === undefined ? 'none' : 'possible';
    if (typeof line.$rewindTo === 'string') return this.#rewindTo(line.$rewindTo);
    // Lines with an operator such as `$set` update the session. Resuming rewrites every message.
    return this.#readChanges(line.$set);
  }

  #isBookkeeping({ type, content, model }: JsonObject): boolean {
    if (this.#compression === 'possible' && messageText(content)?.includes(SUMMARY_TAG)) {
      this.#compression = 'copying';
    }
    // The agent also puts words in the model's mouth, such as a note that it was interrupted.
    const isMadeUp = type === 'gemini' && Array.isArray(content) && model === undefined;
    return isMadeUp || this.#compression === 'copying';
  }

  /** A rewind line has no timestamp of its own. */
  #rewindTo(record: string): readonly TranscriptStep[] {
    // The agent itself rolls back a turn that fails or is halted.
    if (this.#pendingAnswer === undefined && [this.#prompt, this.#run].includes(record)) return [];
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
    const last = this.#pendingAnswer;
    this.#pendingAnswer = undefined;
    if (last === undefined || this.#run === undefined) return [];
    // Override the `AfterAgent` mapping, which omits the answer.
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
    // Several session files may have been concatenated.
    const isNewSession = session !== this.#session;
    const steps = isNewSession ? this.end() : [];
    if (isNewSession) this.#run = undefined;
    this.#isSubagent = ownString(header, 'kind') === 'subagent';
    this.#session = this.#isSubagent ? this.#parent : session;
    this.#startedAt = ownTime(header, 'startTime') || 0;
    // An unindented file from an older version has all its messages on this one line.
    return [...steps, ...this.#readChanges(header)];
  }

  /** Returns undefined if the record isn't recognized. */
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
    const messageSteps = INTERRUPTION_NOTICE.test(text) ? this.#reportLastMessage() : [];
    if (this.#run === undefined) return messageSteps;
    if (CANCELLED.test(text)) {
      const event: HookEvent = { type: 'run.cancelled', data: { by: 'user' } };
      return [...messageSteps, this.#step('Interrupt', { id: `end ${this.#run}`, time, event })];
    }
    const message = API_ERROR.exec(text)?.[1];
    if (message === undefined) return messageSteps;
    // Hooks report this turn as finished, so the error also gets a step of its own.
    return [
      ...messageSteps,
      this.#step('AfterAgent', { id: `end ${this.#run}`, time, event: failureEvent(message) }),
      this.#step('Status', { id: `error ${this.#run}`, time, event: errorEvent(AGENT, message) }),
    ];
  }

  #readUser(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const prompt = messageText(own(record, 'content'));
    if (this.#records.has(id) || this.#isSubagent || prompt === undefined) return [];
    this.#records.set(id, 'seen');
    if (GENERATED_ID.test(id) || CONTEXT.test(prompt)) {
      // Prefer this folder to the one in `.project_root`, which is lowercased on Windows.
      this.#cwd = FOLDER.exec(prompt)?.[1] ?? this.#cwd;
      return [];
    }
    // `content` also includes referenced files and expanded commands.
    const userText = messageText(own(record, 'displayContent')) ?? prompt;
    return this.#startTurn(id, time, CONTINUE.test(prompt) ? undefined : userText);
  }

  #startTurn(id: string, time: number, prompt?: string): readonly TranscriptStep[] {
    const steps = [...this.end()];
    this.#starts.add(time, id);
    if (this.#run === undefined) {
      const parts = { id: `session ${String(this.#session)}`, members: { cwd: this.#cwd } };
      steps.push(this.#step('SessionStart', { ...parts, time: this.#startedAt || time }));
    }
    this.#run = id;
    if (prompt !== undefined) this.#prompt = id;
    const start = this.#step('BeforeAgent', { id: `prompt ${id}`, time, members: { prompt } });
    return [...steps, start, ...this.#reportTitle()];
  }

  /**
   * The agent rewrites a response's record once its calls have ended, this time including them.
   * After a resume, tokens and calls can be missing.
   */
  #readResponse(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const isNew = !this.#records.has(id);
    if (isNew) this.#records.set(id, 'seen');
    // If the start of the file is missing, its first response gets a turn without a prompt.
    const lacksTurn =
      this.#run === undefined && !this.#isSubagent && isObject(own(record, 'tokens'));
    const start = lacksTurn ? this.#startTurn(id, time) : [];
    const steps = [...start, ...this.#countTokens(record, id, time)];
    // For a subagent we only count tokens. Its work appears as the one call that started it.
    if (this.#isSubagent) return steps;

    const calls = objects(own(record, 'toolCalls'));
    const messageSteps = isNew ? this.#readMessages(record, id, time) : [];
    return [...steps, ...messageSteps, ...calls.flatMap((call) => this.#readCall(call, id, time))];
  }

  /** Hooks omit the answer, so report a possible answer immediately. */
  #readMessages(record: JsonValue, id: string, time: number): readonly TranscriptStep[] {
    const thoughts = objects(own(record, 'thoughts')).map(toThought).join('\n\n');
    const text = messageText(own(record, 'content')) ?? '';
    const isAnswer =
      text !== '' &&
      objects(own(record, 'toolCalls')).length === 0 &&
      !announcesCall(text, ownCount(own(record, 'tokens'), 'output'));

    const pendingSteps = this.#reportLastMessage();
    if (isAnswer) this.#pendingAnswer = { id, time, text };
    return [
      ...pendingSteps,
      ...this.#reportMessage({ id: `${id}.thinking`, kind: 'reasoning', text: thoughts }, time),
      ...this.#reportMessage({ id, text, isAnswer }, time),
    ];
  }

  /** Reports text again once we know it wasn't the answer. The shared id deduplicates it. */
  #reportLastMessage(): readonly TranscriptStep[] {
    const last = this.#pendingAnswer;
    this.#pendingAnswer = undefined;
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

  /** A call is written before it runs and again once it has ended, or else only then. */
  #readCall(call: JsonValue, record: string, time: number): readonly TranscriptStep[] {
    const id = ownString(call, 'id');
    const tool = { tool_name: ownString(call, 'name'), tool_input: own(call, 'args') ?? null };
    if (id === undefined || tool.tool_name === undefined) return [];
    const isPending = PENDING.includes(ownString(call, 'status') ?? '');
    const callTime = ownTime(call) || time;
    const found = this.#trackCall(id, record, { isPending, time: callTime });
    if (found === undefined) return [];
    const { name, isNew, isReplacement } = found;

    const isLocal = isNumbered(id) && !TIMED_ID.test(id);
    const start = {
      id: `call ${name}`,
      time: isReplacement ? callTime : time,
      members: tool,
    };
    const steps = isNew
      ? [...this.#reportLastMessage(), { ...this.#step('BeforeTool', start), isLocal }]
      : [];
    const output = isPending ? undefined : this.#readOutput(call);
    if (output === undefined) return steps;
    const end = {
      id: `result ${name}`,
      time: callTime,
      members: { ...tool, tool_response: output },
    };
    return [...steps, { ...this.#step('AfterTool', end), isLocal }];
  }

  /** Returns undefined for a copy of a call that has ended. */
  #trackCall(
    id: string,
    record: string,
    { isPending, time }: { isPending: boolean; time: number },
  ) {
    const known = this.#calls.get(`${record} ${id}`);
    // If the model uses an id again, the new call replaces the old one in its record.
    const isReplacement = isPending && time > (known?.endedAt ?? Infinity);
    if (known?.endedAt !== undefined && !isReplacement) return undefined;

    const isNew = known === undefined || isReplacement;
    const newName = this.#callIds.has(id) ? `${id} ${record} ${time}` : id;
    const name = isNew ? newName : known.name;
    this.#callIds.set(id, true);
    this.#calls.set(`${record} ${id}`, isPending ? { name } : { name, endedAt: time });
    return { name, isNew, isReplacement };
  }

  /** A denied call has no result, nor does one with an unknown status. `AfterAgent` ends them. */
  #readOutput(call: JsonValue): object | undefined {
    const status = ownString(call, 'status');
    const [result] = [own(call, 'result')].flat();
    const response = own(own(result, 'functionResponse'), 'response');
    const output = { llmContent: own(response, 'output') ?? null, ...readDisplay(call) };
    if (status === 'success') return output;
    if (status === 'error') {
      return { ...output, error: { message: ownString(response, 'error') ?? '' } };
    }
    if (status !== 'cancelled') this.unknownValues += 1;
    return undefined;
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
 * Guesses whether a message came with an unrecorded call. Calls are only written once they end, so
 * if the agent is killed, the only trace is more output tokens than the text explains.
 * This can miss a short call after a long message, or after one that isn't in English.
 */
function announcesCall(text: string, outputTokens: number): boolean {
  // Every token is at least one byte, so the text alone can't account for this many.
  if (outputTokens > utf8Length(text) + 2 * CALL_TOKENS) return true;
  // The average is only a guess, so the message must also be a single line that announces an
  // action.
  return (
    outputTokens > text.length / CHARS_PER_TOKEN + CALL_TOKENS &&
    !text.trim().includes('\n') &&
    ANNOUNCEMENT.test(text)
  );
}
