// Builds small transcripts of several agents. All texts and ids are made up.

const START = Date.parse('2026-09-01T10:00:00Z');

/** A line of a transcript, or several. */
export type Lines = object | readonly Lines[];

/** Returns the time `seconds` after the start of all examples. */
export function at(seconds: number): string {
  return new Date(START + seconds * 1000).toISOString();
}

let serial = 0;

/** Returns a new UUID of version 7 for the time `seconds`. */
export function newId(seconds = 0): string {
  serial += 1;
  const hex = (START + Math.round(seconds * 1000)).toString(16).padStart(12, '0');
  return `${hex.slice(0, 8)}-${hex.slice(8)}-7000-8000-${String(serial).padStart(12, '0')}`;
}

interface AnswerParts {
  readonly id?: string;
  readonly model?: string;
  readonly usage?: object;
  readonly content?: readonly object[];
  readonly stop?: string | null;
}

/**
 * Returns builders for the lines of a new session of Claude Code. An answer has 100 input tokens.
 */
export function claude(time = at) {
  const id = newId();
  const line = (seconds: number, members: object): object => ({
    cwd: '/srv/shop',
    sessionId: id,
    version: '2.1.250',
    uuid: newId(),
    timestamp: time(seconds),
    ...members,
  });
  const user = (seconds: number, content: unknown, members: object = {}): object =>
    line(seconds, { type: 'user', promptId: newId(), message: { content }, ...members });
  const answer = (seconds: number, parts: AnswerParts = {}, members: object = {}): object => {
    const { model = 'claude-sonnet-4-5', stop = 'end_turn' } = parts;
    const message = {
      id: parts.id ?? newId(),
      model,
      content: parts.content ?? [{ type: 'text', text: 'Done.' }],
      stop_reason: stop,
      usage: { input_tokens: 100, output_tokens: 10, ...parts.usage },
    };
    return line(seconds, { type: 'assistant', requestId: newId(), message, ...members });
  };
  return {
    id,
    file: `.claude/projects/-srv-shop/${id}.jsonl`,
    subagentFile: `.claude/projects/-srv-shop/${id}/subagents/agent-a1.jsonl`,
    line,
    user,
    answer,
    /** An answer with a call, and its result a second later. */
    call(seconds: number, name = 'Bash', members: object = {}): readonly [object, object] {
      const call = newId();
      const content = [{ type: 'tool_use', id: call, name, input: { id: 7, status: 'closed' } }];
      const result = [{ type: 'tool_result', tool_use_id: call, content: 'ok' }];
      return [
        answer(seconds, { content, stop: 'tool_use' }, members),
        user(seconds + 1, result, { promptId: undefined, ...members }),
      ];
    },
    /** The totals that the agent writes when it leaves the session. */
    totals: (inputTokens: number, model = 'claude-sonnet-4-5'): object => ({
      type: 'cost-state',
      sessionId: id,
      startTime: START,
      modelUsage: { [model]: { inputTokens, outputTokens: 0 } },
    }),
  };
}

/** Returns builders for the lines of a new thread of Codex. */
export function codex(start = 0) {
  const id = newId(start);
  const line = (seconds: number, type: string, payload: object): object => ({
    timestamp: at(seconds),
    type,
    payload,
  });
  const event = (seconds: number, type: string, members: object = {}): object =>
    line(seconds, 'event_msg', { type, ...members });
  let total = 0;
  const count = (seconds: number, input: number): object => {
    total += input;
    const info = {
      total_token_usage: { input_tokens: total },
      last_token_usage: { input_tokens: input },
    };
    return event(seconds, 'token_count', { info });
  };
  return {
    id,
    file: `.codex/sessions/2026/09/01/rollout-2026-09-01T10-00-00-${id}.jsonl`,
    line,
    event,
    count,
    meta: (members: object = {}): object =>
      line(start, 'session_meta', { id, cwd: '/srv/shop', source: 'cli', ...members }),
    /** A turn of five seconds, whose last answer has `input` tokens. */
    turn(
      seconds: number,
      prompt: string | undefined,
      input = 1000,
      middle: readonly object[] = [],
    ) {
      const turn = { turn_id: newId(seconds) };
      return [
        event(seconds, 'task_started', turn),
        line(seconds, 'turn_context', { ...turn, model: 'gpt-5.4' }),
        ...(prompt === undefined ? [] : [event(seconds, 'user_message', { message: prompt })]),
        ...middle,
        event(seconds + 5, 'agent_message', { message: 'Done.' }),
        count(seconds + 5, input),
        event(seconds + 5, 'task_complete', { ...turn, last_agent_message: 'Done.' }),
      ];
    },
  };
}

/** Returns builders for the lines of a new session of Copilot CLI. */
export function copilot() {
  const id = newId();
  const line = (seconds: number, type: string, data: object = {}): object => ({
    type,
    data,
    id: newId(),
    timestamp: at(seconds),
  });
  return {
    id,
    file: `.copilot/session-state/${id}/events.jsonl`,
    line,
    header: line(0, 'session.start', { sessionId: id, startTime: at(0) }),
    turn: (seconds: number): readonly object[] => [
      line(seconds, 'user.message', { content: 'Count the orders.' }),
      line(seconds + 5, 'assistant.message', { content: 'Done.', outputTokens: 400 }),
    ],
  };
}

/** Returns builders for the lines of a new session of pi. */
export function pi(start = 0) {
  const id = newId();
  const message = (seconds: number, members: object): object => ({
    type: 'message',
    timestamp: at(seconds),
    message: { timestamp: Date.parse(at(seconds)), ...members },
  });
  const answer = {
    role: 'assistant',
    model: 'claude-sonnet-4-5',
    content: 'Done.',
    stopReason: 'stop',
  };
  return {
    id,
    file: `.pi/agent/sessions/--srv-shop--/2026-09-01_${id}.jsonl`,
    message,
    header: { type: 'session', id, timestamp: at(start), cwd: '/srv/shop' },
    turn: (seconds: number): readonly object[] => [
      message(seconds, { role: 'user', content: 'Count the orders.' }),
      message(seconds + 5, { ...answer, usage: { input: 100, output: 10 } }),
    ],
  };
}

/** Returns builders for the lines of a new session of Gemini CLI. */
export function gemini() {
  const id = `${String((serial += 1)).padStart(8, '0')}-0000-4000-8000-000000000000`;
  const line = (seconds: number, type: string, content: string, members: object = {}): object => ({
    id: newId(),
    timestamp: at(seconds),
    type,
    content,
    ...members,
  });
  return {
    id,
    file: `.gemini/tmp/shop/chats/session-2026-09-01T10-00-${id.slice(0, 8)}.jsonl`,
    line,
    header: { sessionId: id, startTime: at(0), kind: 'main' },
    turn: (seconds: number): readonly object[] => [
      line(seconds, 'user', 'Count the orders.'),
      line(seconds + 5, 'gemini', 'Done.', { model: 'gemini-2.5-pro', tokens: { input: 100 } }),
    ],
  };
}

/** Returns builders for the lines of a new session of Qwen Code. */
export function qwen() {
  const id = newId();
  const line = (seconds: number, type: string, members: object): object => ({
    uuid: newId(),
    sessionId: id,
    timestamp: at(seconds),
    type,
    ...members,
  });
  return {
    id,
    file: `.qwen/projects/-srv-shop/chats/${id}.jsonl`,
    line,
    user: (seconds: number, text: string, members: object = {}): object =>
      line(seconds, 'user', { message: { parts: [{ text }] }, ...members }),
    answer: (seconds: number, ...parts: readonly object[]): object =>
      line(seconds, 'assistant', { message: { parts } }),
  };
}

/** Returns the SQL of a database of OpenCode 1 with a new session. A message is `[info, parts]`. */
export function opencode(...messages: readonly (readonly [object, ...object[]])[]) {
  const id = `ses_${newId()}`;
  const quote = (value: object): string => `'${JSON.stringify(value).replaceAll("'", "''")}'`;
  const rows = messages.flatMap(([info, ...parts], i) => {
    const created = START + i * 10_000;
    const data = quote({ time: { created, completed: created + 1000 }, ...info });
    const time = { start: created, end: created + 1000 };
    return [
      `INSERT INTO message VALUES ('msg_${i}', '${id}', ${created}, ${created}, ${data});`,
      ...parts.map(
        (part, j) =>
          `INSERT INTO part VALUES ('prt_${i}_${j}', 'msg_${i}', ${quote({ time, ...part })});`,
      ),
    ];
  });
  const sql = `
    CREATE TABLE session (id, parent_id, directory, title, version, time_created);
    CREATE TABLE message (id, session_id, time_created, time_updated, data);
    CREATE TABLE part (id, message_id, data);
    INSERT INTO session VALUES ('${id}', NULL, '/srv/shop', 'Orders', '1.18.21', ${START});
    ${rows.join(' ')}`;
  return { id, file: '.local/share/opencode/opencode.db', sql };
}

/** Returns Claude Code's lines for a tool call with this input, and for its result. */
export function claudeCall(
  s: ReturnType<typeof claude>,
  seconds: number,
  [name, input]: [string, object],
  result: object = {},
  output = 'ok',
) {
  const id = newId();
  return [
    s.answer(seconds, { content: [{ type: 'tool_use', id, name, input }], stop: 'tool_use' }),
    s.user(seconds + 1, [{ type: 'tool_result', tool_use_id: id, content: output }], {
      toolUseResult: result,
    }),
  ];
}
