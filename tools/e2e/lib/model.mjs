// A scripted model that speaks the Anthropic Messages, OpenAI Responses and Gemini APIs.
//
// A script is a list of steps for one prompt, one step for each request. The conversation in the
// request decides which step is next, so a repeated request gets the same answer. A step has:
//
//   text      what the model says
//   thinking  what it thinks before that
//   calls     [{ name, input }]. `input` can be a function of the request's text.
//             For Anthropic, a call can set its own `id`.
//             For OpenAI, a string as `input` makes the call of a custom tool (apply_patch).
//             There, the tool of an MCP server has a `namespace`. If Codex offers a tool only
//             inside its `exec` tool (code mode), the call becomes a script.
//   hold      a latch(): the answer waits until the scenario opens it
//   error     { status, type, message } instead of an answer
//   failsOnce the first request for this step gets an error, after which agents try again
//   usage     { input, cached, output } in tokens
//   limits    { fiveHours, week } in percent, for the rate-limit headers. With fiveHours at 100,
//             the model refuses to answer. `resets` of the model has their reset times
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text as readText } from 'node:stream/consumers';

/** Use this as the prompt of a script that answers the agent's request for a summary. */
export const COMPACTION = Symbol('compaction');

/** The prompt of a script for Codex's automatic review. Each review takes its next step. */
export const REVIEWS = Symbol('review');

const COMPACTION_REQUEST =
  /detailed summary of (the|this) conversation|CHECKPOINT COMPACTION|anchored summary|summarize the conversation above|Create a handoff summary/i;
const TITLE = 'Some work';
const USAGE = { input: 1000, cached: 0, output: 100 };
const LIMITS = { fiveHours: 42, week: 17 };
const FIVE_HOURS_S = 5 * 3600;
const WEEK_S = 7 * 24 * 3600;

/** Holds a step back. `isReached` says that the agent waits for this step. */
export function latch() {
  const self = { isReached: false };
  self.opened = new Promise((resolve) => {
    self.open = resolve;
  });
  return self;
}

/** Starts the model on a free port of the loopback interface. */
export async function startModel() {
  const scripts = new Map();
  const requests = [];
  const startedS = Math.floor(Date.now() / 1000);
  const resets = { fiveHours: startedS + 3 * 3600, week: startedS + 4 * 24 * 3600 };
  let limits = LIMITS;
  let sessionTitle = TITLE;
  let count = 0;
  const newId = (prefix) => `${prefix}_mock${String(++count).padStart(4, '0')}`;

  async function answer(request, response) {
    const { pathname } = new URL(request.url, 'http://model');
    const raw = await readText(request);
    const api = APIS.find(({ path }) => pathname.endsWith(path));
    if (pathname.endsWith('/count_tokens')) return sendJson(response, 200, { input_tokens: 12 });
    if (!api) return sendJson(response, request.method === 'HEAD' ? 200 : 404, {});

    const body = JSON.parse(raw);
    const isSideRequest = api.tools(body).length === 0 || body.text?.format !== undefined;
    if (!isSideRequest) requests.push(raw);
    const title = isSideRequest ? titleFor(raw, sessionTitle) : undefined;
    const step = nextReview(scripts, body) ?? nextStep(scripts, api.conversation(body), title);
    if (step.hold) {
      step.hold.isReached = true;
      await step.hold.opened;
    }
    if (step.error) return sendError(response, step.error);
    if (step.failsOnce) {
      step.failsOnce = false;
      const error = { type: 'overloaded_error', message: 'Overloaded' };
      return sendJson(response, 503, { type: 'error', error }, { 'retry-after-ms': '1' });
    }
    // A request for a title must not take the limits back.
    limits = { ...limits, ...step.limits };
    const headers = api.limitHeaders(limits, resets);
    if (step.limits?.fiveHours >= 100) {
      const error = { status: 429, type: api.limitError, message: 'The limit is reached.' };
      return sendError(response, { ...error, resets_at: resets.fiveHours }, headers);
    }
    const calls = readCalls(step, raw);
    const usage = { ...USAGE, ...step.usage };
    api.send(response, headers, { ...step, calls, usage }, body, newId);
  }

  // By default, Node closes an idle connection after six seconds, and resets a request that arrives
  // just then. Kilo takes that for being offline, and waits until it can reach the internet.
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    answer(request, response).catch((error) => response.destroy(error));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    /** When the limits reset, in seconds since 1970. */
    resets,
    /** Sets the steps that answer a prompt. */
    script: (prompt, steps) => void scripts.set(prompt, steps),
    /** Sets the title that the model gives to sessions. */
    setTitle(title) {
      sessionTitle = title;
    },
    /** Whether the agent has sent this text, or a match of this pattern, to the model. */
    hasRead: (text) =>
      requests.some((raw) => (typeof text === 'string' ? raw.includes(text) : text.test(raw))),
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

function readCalls({ calls = [] }, request) {
  return calls.map(({ input, ...tool }) => ({
    ...tool,
    input: typeof input === 'function' ? input(request) : input,
  }));
}

function nextReview(scripts, { text }) {
  const isReview = text?.format?.schema?.properties?.risk_level !== undefined;
  return isReview ? scripts.get(REVIEWS)?.shift() : undefined;
}

/** Agents ask for the title of a session in a request without tools. */
function titleFor(request, title) {
  return /You are a title generator|Reply with a title for it/.test(request)
    ? title
    : JSON.stringify({ title });
}

/** Finds the latest prompt that has a script, and counts the model's answers since. */
function nextStep(scripts, conversation, title) {
  const lastWords = conversation.findLast(({ isModel, text }) => !isModel && text)?.text ?? '';
  if (COMPACTION_REQUEST.test(lastWords)) {
    return scripts.get(COMPACTION)?.[0] ?? { text: '<summary>Some work was done.</summary>' };
  }
  if (title !== undefined) return { text: title, usage: { input: 0, output: 0 } };
  const prompts = [...scripts.keys()].filter((prompt) => typeof prompt === 'string');
  let steps = [];
  let answers = 0;
  for (const [index, { isModel, text }] of conversation.entries()) {
    // One answer can consist of several items.
    if (isModel && !conversation[index - 1]?.isModel) answers++;
    const prompt = isModel ? undefined : prompts.findLast((each) => text.includes(each));
    if (prompt !== undefined) {
      steps = scripts.get(prompt);
      answers = 0;
    }
  }
  return steps[answers] ?? { text: 'The script has ended.' };
}

const anthropic = {
  path: '/v1/messages',
  limitError: 'rate_limit_error',

  tools: ({ tools = [] }) => tools,

  conversation: ({ messages }) =>
    messages.map(({ role, content }) => ({ isModel: role === 'assistant', text: textOf(content) })),

  limitHeaders: ({ fiveHours, week }, resets) => ({
    'anthropic-ratelimit-unified-status': fiveHours < 100 ? 'allowed' : 'rejected',
    'anthropic-ratelimit-unified-representative-claim': 'five_hour',
    'anthropic-ratelimit-unified-reset': resets.fiveHours,
    'anthropic-ratelimit-unified-5h-utilization': fiveHours / 100,
    'anthropic-ratelimit-unified-5h-reset': resets.fiveHours,
    'anthropic-ratelimit-unified-7d-utilization': week / 100,
    'anthropic-ratelimit-unified-7d-reset': resets.week,
  }),

  send(response, headers, { thinking, text, calls, usage }, body, newId) {
    const content = [
      ...(thinking ? [{ type: 'thinking', thinking, signature: 'bW9jaw==' }] : []),
      ...(text ? [{ type: 'text', text }] : []),
      ...calls.map((call) => ({ type: 'tool_use', id: newId('toolu'), ...call })),
    ];
    const end = { stop_reason: calls.length > 0 ? 'tool_use' : 'end_turn', stop_sequence: null };
    const message = {
      id: newId('msg'),
      type: 'message',
      role: 'assistant',
      model: body.model,
      usage: {
        input_tokens: usage.input - usage.cached,
        cache_read_input_tokens: usage.cached,
        cache_creation_input_tokens: 0,
        output_tokens: usage.output,
      },
    };
    if (!body.stream) return sendJson(response, 200, { ...message, content, ...end }, headers);

    const emit = startStream(response, { ...headers, 'request-id': newId('req') });
    emit('message_start', { message: { ...message, content: [], stop_reason: null } });
    content.forEach((block, index) => {
      const [empty, ...deltas] = inParts(block);
      emit('content_block_start', { index, content_block: { ...block, ...empty } });
      for (const delta of deltas) emit('content_block_delta', { index, delta });
      emit('content_block_stop', { index });
    });
    emit('message_delta', { delta: end, usage: { output_tokens: usage.output } });
    emit('message_stop', {});
    response.end();
  },
};

/** Returns the members with which a streamed block starts, and then its deltas. */
function inParts({ type, text, thinking, signature, input }) {
  if (type === 'text') return [{ text: '' }, { type: 'text_delta', text }];
  if (type === 'tool_use') {
    return [{ input: {} }, { type: 'input_json_delta', partial_json: JSON.stringify(input) }];
  }
  return [
    { thinking: '', signature: '' },
    { type: 'thinking_delta', thinking },
    { type: 'signature_delta', signature },
  ];
}

const openai = {
  path: '/responses',
  limitError: 'usage_limit_reached',

  tools: ({ tools, input }) =>
    [
      ...(tools ?? []),
      ...input.flatMap((item) => (item.type === 'additional_tools' ? item.tools : [])),
    ].flatMap((tool) => tool.tools ?? tool),

  conversation: ({ input }) =>
    input.map(({ type = '', role, content }) => ({
      isModel: role === 'assistant' || type === 'reasoning' || type.endsWith('_call'),
      text: textOf(content),
    })),

  limitHeaders: ({ fiveHours, week }, resets) => ({
    'x-codex-primary-used-percent': fiveHours,
    'x-codex-primary-window-minutes': FIVE_HOURS_S / 60,
    'x-codex-primary-reset-at': resets.fiveHours,
    'x-codex-secondary-used-percent': week,
    'x-codex-secondary-window-minutes': WEEK_S / 60,
    'x-codex-secondary-reset-at': resets.week,
  }),

  send(response, headers, { thinking, text, calls, usage }, body, newId) {
    const output = [];
    if (thinking) {
      const summary = [{ type: 'summary_text', text: thinking }];
      output.push({ type: 'reasoning', id: newId('rs'), summary });
    }
    if (text) {
      const content = [{ type: 'output_text', text, annotations: [] }];
      const phase = calls.length > 0 ? 'commentary' : 'final_answer';
      output.push({ type: 'message', id: newId('msg'), role: 'assistant', phase, content });
    }
    for (const { input, ...tool } of calls.map((call) => inCodeMode(call, openai.tools(body)))) {
      const call = { id: newId('fc'), call_id: newId('call'), ...tool, status: 'completed' };
      if (typeof input === 'string') output.push({ type: 'custom_tool_call', ...call, input });
      else output.push({ type: 'function_call', ...call, arguments: JSON.stringify(input) });
    }
    const tokens = {
      input_tokens: usage.input,
      input_tokens_details: { cached_tokens: usage.cached },
      output_tokens: usage.output,
      output_tokens_details: { reasoning_tokens: 0 },
      total_tokens: usage.input + usage.output,
    };
    const about = { id: newId('resp'), object: 'response', model: body.model };
    const emit = startStream(response, headers);
    emit('response.created', { response: { ...about, status: 'in_progress', output: [] } });
    output.forEach((item, output_index) => {
      emit('response.output_item.done', { output_index, item });
    });
    const result = { ...about, status: 'completed', output, usage: tokens };
    emit('response.completed', { response: result });
    response.end();
  },
};

/** Wraps a call in a script if the request offers `exec`, but not the tool itself. */
function inCodeMode(call, tools) {
  const offers = (wanted) => tools.some(({ name }) => name === wanted);
  if (!offers('exec') || offers(call.name)) return call;
  const name = [call.namespace, call.name].filter(Boolean).join('__');
  // After 30 seconds, Codex would otherwise ask the model whether to keep waiting.
  const pragma = '// @exec: {"yield_time_ms": 600000}';
  const script = `text(await tools.${name}(${JSON.stringify(call.input)}));`;
  return { name: 'exec', input: `${pragma}\n${script}` };
}

const google = {
  path: ':streamGenerateContent',

  tools: ({ tools = [] }) => tools.flatMap((tool) => tool.functionDeclarations ?? []),

  conversation: ({ contents }) =>
    contents.map(({ role, parts }) => ({ isModel: role === 'model', text: textOf(parts) })),

  limitHeaders: () => ({}),

  send(response, headers, { text, calls, usage }) {
    const parts = [
      ...(text ? [{ text }] : []),
      ...calls.map(({ input, ...tool }) => ({ functionCall: { ...tool, args: input } })),
    ];
    const candidates = [{ content: { role: 'model', parts }, finishReason: 'STOP' }];
    const usageMetadata = {
      promptTokenCount: usage.input,
      cachedContentTokenCount: usage.cached,
      candidatesTokenCount: usage.output,
      totalTokenCount: usage.input + usage.output,
    };
    response.writeHead(200, { 'content-type': 'text/event-stream', ...headers });
    response.end(`data: ${JSON.stringify({ candidates, usageMetadata })}\n\n`);
  },
};

const APIS = [anthropic, openai, google];

/** The text of a message, without the results of tools. */
function textOf(content) {
  if (typeof content === 'string') return content;
  return (content ?? []).map((block) => block.text ?? block.encrypted_content ?? '').join('');
}

function sendJson(response, status, value, headers = {}) {
  response.writeHead(status, { 'content-type': 'application/json', ...headers });
  response.end(JSON.stringify(value));
}

function sendError(response, { status, ...error }, headers) {
  sendJson(response, status, { type: 'error', error }, { ...headers, 'x-should-retry': 'false' });
}

function startStream(response, headers) {
  response.writeHead(200, { 'content-type': 'text/event-stream', ...headers });
  return (type, data) => {
    response.write(`event: ${type}\ndata: ${JSON.stringify({ type, ...data })}\n\n`);
  };
}
