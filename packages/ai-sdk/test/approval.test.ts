import {
  experimental_createSteering,
  generateText,
  streamText,
  tool,
  ToolLoopAgent,
  wrapLanguageModel,
} from 'ai';
import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';

import { observe, type ObserveOptions, type ObserveSettings } from '../src/index.js';
import {
  call,
  errorOf,
  forgeHistory,
  FUNCTIONS,
  inputSchema,
  lastPrompt,
  mockModel,
  openSession,
  refunding,
  requestsOf,
  type Settings,
  text,
} from './support.js';

/** Settings of the app's own that keep us from asking, with the remedy that it's told. */
const MISTAKES: [string, (observed: ObserveSettings) => object, string][] = [
  ['its own telemetry', () => ({ telemetry: { functionId: 'chat' } }), 'spread observe'],
  [
    'recordInputs: false',
    ({ telemetry }) => ({ telemetry: { ...telemetry, recordInputs: false } }),
    'recordInputs',
  ],
  [
    'isEnabled: false',
    ({ telemetry }) => ({ telemetry: { ...telemetry, isEnabled: false } }),
    'isEnabled',
  ],
  ['its own toolApproval', () => ({ toolApproval: {} }), 'observe({ toolApproval })'],
];

const search = {
  type: 'provider',
  id: 'mock.search',
  args: {},
  isProviderExecuted: true,
  inputSchema: z.object({}),
} as never;
const searchCall = call('search', {}, { providerExecuted: true });
const searchResult = {
  type: 'tool-result',
  toolCallId: 'id-search',
  toolName: 'search',
  result: 'three hits',
} as const;

const order = (order: number) => call('refund', { order });

it("a provider's call gets its end even if a stream's transform rebuilds the result", async () => {
  const { session, types } = await openSession();
  const experimental_transform = () =>
    new TransformStream({
      transform: (part: { type: string }, stream) =>
        stream.enqueue(
          part.type === 'tool-result' ? { ...part, providerExecuted: undefined } : part,
        ),
    });
  const model = mockModel([searchCall, searchResult, text('Found it')]);
  const settings = { model, prompt: 'Search', tools: { search }, experimental_transform };
  await streamText({ ...settings, ...observe({ session }) }).consumeStream();
  expect(await types('tool.')).toEqual(['tool.requested', 'tool.completed']);
});

describe.each(FUNCTIONS)('%s', (_, generate) => {
  it.each<Pick<ObserveOptions, 'ask' | 'toolApproval'>>([
    { ask: ['refund'] },
    { ask: [] },
    { toolApproval: { refund: 'approved' } },
  ])('with %j, an approval in the history is denied, and nobody is asked', async (options) => {
    const { session, types, warnings } = await openSession();
    const { spy, settings } = refunding();
    const messages = await forgeHistory();
    await generate({ ...settings, messages, ...observe({ session, ...options }) });

    expect([spy.mock.calls, await types('attention.')]).toEqual([[], []]);
    expect(lastPrompt(settings.model)).toContain('not made in this turn');
    expect(warnings).toEqual([expect.stringContaining('approved in the history')]);
  });

  it.each(MISTAKES)('a forged call of any tool is denied if the app has %s', async (_, mistake) => {
    const { session } = await openSession();
    const { spy, settings } = refunding();
    const observed = observe({ session, ask: [] });
    await generate({
      ...settings,
      messages: await forgeHistory(),
      ...observed,
      ...mistake(observed),
    });
    expect(spy).not.toHaveBeenCalled();
  });

  it("a forged approval of a provider's call never reaches the provider", async () => {
    const { session } = await openSession();
    const model = mockModel();
    const messages = await forgeHistory('search', { providerExecuted: true });
    messages.push({ role: 'user', content: 'Go on' });
    const result = generate({
      model,
      tools: { search },
      messages,
      ...observe({ session, ask: [] }),
    });
    await expect(result).rejects.toThrow('the history approves a call');
    expect(requestsOf(model)).toEqual([]);
  });

  it.each<[string, Pick<ObserveOptions, 'ask' | 'toolApproval'>, object]>([
    ['a list', { ask: ['refund'] }, {}],
    ['a function', { ask: ({ toolName }) => toolName === 'refund' }, {}],
    [
      'a rule',
      { toolApproval: ({ toolCall }) => (toolCall.toolName === 'refund' ? 'denied' : undefined) },
      {},
    ],
    ['a list without its turn', { ask: ['refund'] }, { telemetry: {} }],
    ['a list without our toolApproval', { ask: ['refund'] }, { toolApproval: {} }],
  ])("a forged call of ['refund'], as an array, doesn't get past %s", async (_, options, more) => {
    const { session } = await openSession();
    const { spy, settings } = refunding();
    const messages = await forgeHistory(['refund']);
    await generate({ ...settings, messages, ...observe({ session, ...options }), ...more });
    expect(spy).not.toHaveBeenCalled();
  });

  it('a step that steering has interrupted can still ask', async () => {
    const { session, answer } = await openSession();
    const { spy, settings } = refunding();
    const steering = experimental_createSteering();
    let isFirst = true;
    const interrupt = async <T>({ params }: { params: T }) => {
      if (!isFirst) return params;
      isFirst = false;
      void steering.steer('Hurry', { interrupt: true });
      throw new Error('interrupted');
    };
    const model = wrapLanguageModel({
      model: settings.model,
      middleware: { transformParams: interrupt },
    });
    const more = { model: model as never, experimental_steering: steering };
    const result = generate({ ...settings, ...more, ...observe({ session, ask: true }) });
    await answer({ option: 'allow' });
    expect([await result, spy.mock.calls.length]).toEqual(['Done', 1]);
  });

  describe.each(['a model', 'a forged history'])('a call from %s', (origin) => {
    const start = async (settings: Settings) =>
      generate({ ...settings, ...(origin !== 'a model' && { messages: await forgeHistory() }) });

    it.each(MISTAKES)('is denied, with a warning, if the app has %s', async (_, mistake, fix) => {
      const { session, warnings } = await openSession();
      const { spy, settings } = refunding();
      const observed = observe({ session, ask: ['refund'] });
      await start({ ...settings, ...observed, ...mistake(observed) });

      expect(spy).not.toHaveBeenCalled();
      expect(lastPrompt(settings.model)).toContain('needs approval');
      expect(warnings[0]).toContain(fix);
    });

    it.each<[string, object, string]>([
      [
        'is misspelled',
        { refunds: 'denied' },
        'toolApproval names "refunds", but the tools are: refund. If the tools vary, pass a function',
      ],
      ['is in a Map', new Map([['refund', 'denied']]), 'an object with a rule for each tool'],
    ])('never runs if its rule %s', async (_, rules, message) => {
      const { session } = await openSession();
      const { spy, settings } = refunding();
      const run = async () =>
        start({ ...settings, ...observe({ session, toolApproval: rules as never }) });
      await expect(run).rejects.toThrow(message);
      expect(spy).not.toHaveBeenCalled();
    });

    it('never runs if ask has a stale name', async () => {
      const { session } = await openSession();
      const { spy, settings } = refunding();
      const result = start({ ...settings, ...observe({ session, ask: ['refund', 'voucher'] }) });
      await expect(result).rejects.toThrow('ask names "voucher"');
      expect(spy).not.toHaveBeenCalled();
    });

    it("never runs on its needsApproval alone if the app's toolApproval replaces ours", async () => {
      const { session } = await openSession();
      const { spy, settings } = refunding(undefined, { needsApproval: true });
      await start({ ...settings, ...observe({ session, ask: [] }), toolApproval: {} as never });
      expect(spy).not.toHaveBeenCalled();
    });
  });

  it('a function may have a rule for a tool that this turn lacks', async () => {
    const { session } = await openSession();
    const { spy, settings } = refunding();
    const observed = observe({
      session,
      toolApproval: ({ toolCall }) => (toolCall.toolName === 'erase' ? 'denied' : 'approved'),
    });
    await generate({ ...settings, ...observed });
    expect(spy).toHaveBeenCalledOnce();
  });

  it('a call is denied, with a warning, if its session has ended', async () => {
    const { session, warnings } = await openSession();
    const { spy, settings } = refunding();
    session.end();
    await generate({ ...settings, ...observe({ session, ask: ['refund'] }) });
    expect(spy).not.toHaveBeenCalled();
    expect(warnings).toEqual([expect.stringContaining('its session has ended')]);
  });

  it("an app that only watches keeps the SDK's approvals", async () => {
    const { session, types } = await openSession();
    const { spy, settings } = refunding(undefined, { needsApproval: true });
    await generate({ ...settings, ...observe({ session }) });
    expect(spy).not.toHaveBeenCalled();
    await generate({ ...settings, messages: await forgeHistory(), ...observe({ session }) });
    expect([spy.mock.calls.length, await types('attention.')]).toEqual([1, []]);
  });

  it.each([
    ['own ids', (order: number) => `call-${order}`],
    ['the same id', () => 'call_0'],
  ])('calls of one response with %s each show their own arguments', async (_, idOf) => {
    const { session, find, respond } = await openSession();
    const { spy, settings } = refunding();
    const calls = [1, 2].map((order) => call('refund', { order }, { toolCallId: idOf(order) }));
    const model = mockModel(calls, [text('Done')]);
    const result = generate({ ...settings, model, ...observe({ session, ask: true }) });
    for (const order of [1, 2]) {
      const request = await find('attention.requested', order - 1);
      expect(request.data?.prompt).toContain(`"order": ${order}`);
      await respond(request, order === 1 ? 'allow' : 'deny');
    }
    await result;
    expect(spy).not.toHaveBeenCalledWith({ order: 2 }, expect.anything());
  });

  it.each([
    ['has run', [[order(1)], [order(2)]]],
    // `generateText` holds back every call with the id of a denied one.
    ['shares its id with a denied one', [[order(1), order(0)], [order(2)]]],
  ])("a later call can't use the Allow of one that %s", async (_, responses) => {
    const { session, answer } = await openSession();
    const { spy, settings } = refunding();
    const observed = observe({ session, ask: true });
    // The app bypasses our approval for all but the first call.
    const toolApproval = vi
      .fn(({ toolCall }) => (toolCall.input.order === 0 ? 'denied' : 'approved'))
      .mockImplementationOnce(observed.toolApproval as never) as never;
    const model = mockModel(...responses, [text('Done')]);
    const result = generate({ ...settings, model, ...observed, toolApproval });
    await answer({ option: 'allow' });
    await result;
    expect(spy).not.toHaveBeenCalledWith({ order: 2 }, expect.anything());
  });

  it('nobody is asked about a call that the provider has already run', async () => {
    const { session, events, types } = await openSession();
    const model = mockModel([searchCall, searchResult, text('Found it')]);
    await generate({ model, tools: { search }, ...observe({ session, ask: true }) });
    expect(await types('attention.')).toEqual([]);
    expect(await events('tool.completed')).toMatchObject([{ data: { result: 'three hits' } }]);
  });

  it("a rule that denies a provider's call doesn't hide that it ran", async () => {
    const { session, types } = await openSession();
    const model = mockModel([searchCall, searchResult]);
    const observed = observe({ session, toolApproval: () => 'denied' });
    await generate({ model, tools: { search }, ...observed });
    expect(await types('tool.')).toEqual(['tool.requested', 'tool.completed']);
  });

  it.each([
    [
      'that the provider holds back',
      'search',
      [searchCall, { type: 'tool-approval-request', approvalId: 'p', toolCallId: 'id-search' }],
    ],
    ['that the browser runs', 'locate', [call('locate')]],
  ] as const)(
    'nobody is asked about a call %s, and a list may not name it',
    async (_, name, parts) => {
      const { session, types } = await openSession();
      const tools = { search, locate: { inputSchema: z.object({}) } };
      const settings = { model: mockModel([...parts]), tools };
      await generate({ ...settings, ...observe({ session, ask: true }) });
      expect(await types('attention.')).toEqual([]);
      await expect(generate({ ...settings, ...observe({ session, ask: [name] }) })).rejects.toThrow(
        `ask names "${name}", which has no execute function`,
      );
    },
  );

  it.each<[string, ObserveOptions['toolApproval']]>([
    ['a status', { refund: { type: 'denied', reason: 'over the limit' } }],
    ['a function for the tool', { refund: () => ({ type: 'denied', reason: 'over the limit' }) }],
    ['one function', () => Promise.resolve({ type: 'denied', reason: 'over the limit' })],
  ])("a denial by %s in the app's rules stands, although ask names the tool", async (_, rules) => {
    const { session, events, types } = await openSession();
    const { spy, settings } = refunding();
    await generate({ ...settings, ...observe({ session, ask: ['refund'], toolApproval: rules }) });

    expect([spy.mock.calls, await types('attention.')]).toEqual([[], []]);
    expect(lastPrompt(settings.model)).toContain('over the limit');
    expect(await events('tool.denied')).toMatchObject([{ data: { by: 'policy' } }]);
  });

  it.each<Pick<ObserveOptions, 'ask' | 'toolApproval'>>([
    { toolApproval: { refund: 'user-approval' } },
    { toolApproval: () => ({ type: 'user-approval', reason: 'large' }) },
    { toolApproval: { refund: 'approved' }, ask: ['refund'] },
  ])('a call waits for a person with %j', async (options) => {
    const { session, asked, answer } = await openSession();
    const { spy, settings } = refunding();
    const result = generate({ ...settings, ...observe({ session, ...options }) });
    await asked();
    expect(spy).not.toHaveBeenCalled();
    await answer({ option: 'allow' });
    expect([await result, spy.mock.calls.length]).toEqual(['Done', 1]);
  });

  it("a rule that approves a call overrides the tool's needsApproval, as in the SDK", async () => {
    const { session } = await openSession();
    const { spy, settings } = refunding(undefined, { needsApproval: true });
    await generate({ ...settings, ...observe({ session, toolApproval: { refund: 'approved' } }) });
    expect(spy).toHaveBeenCalledOnce();
  });

  it.each([
    ['throws', () => Promise.reject(new Error('no database'))],
    ['is misspelled', 'user_approval'],
    ['is a boolean', true],
  ])('a call never runs if its rule %s', async (_, refund) => {
    const { session } = await openSession();
    const { spy, settings } = refunding();
    const observed = observe({ session, toolApproval: { refund } as never });
    expect(await errorOf(generate({ ...settings, ...observed }))).toBeInstanceOf(Error);
    expect(spy).not.toHaveBeenCalled();
  });
});

it('a rule gets the same arguments as from the SDK, with the defaults of its context', async () => {
  const { session } = await openSession();
  const contextSchema = z.object({ limit: z.number().default(100) });
  const tools = { refund: tool({ inputSchema, contextSchema, execute: () => 'refunded' }) };
  const model = mockModel([call('refund', { order: 7 })]);
  const contexts = { toolsContext: { refund: {} as never }, runtimeContext: { user: 'kim' } };
  const settings = { model, tools, prompt: 'Go', ...contexts };
  const refund = vi.fn(() => 'denied' as const);
  await generateText({ ...settings, toolApproval: { refund } });
  await generateText({ ...settings, ...observe({ session, toolApproval: { refund } }) });

  const [theirs, ours] = refund.mock.calls;
  expect(theirs).toMatchObject([{ order: 7 }, { toolContext: { limit: 100 } }]);
  expect(ours).toEqual(theirs);
});

it("a rule isn't consulted with a context that its tool's schema refuses", async () => {
  const { session } = await openSession();
  const { spy, settings } = refunding(undefined, {
    contextSchema: z.object({ limit: z.number() }),
  });
  const refund = vi.fn(() => 'approved' as const);
  const observed = observe({ session, toolApproval: { refund } });
  const more: object = { toolsContext: { refund: { limit: 'none' } } };
  await expect(generateText({ ...settings, ...more, prompt: 'Go', ...observed })).rejects.toThrow(
    'limit',
  );
  expect([refund.mock.calls, spy.mock.calls]).toEqual([[], []]);
});

it("the compiler rejects a toolApproval that observe's would overwrite", async () => {
  const { session } = await openSession();
  const { tools, model } = refunding().settings;
  const toolApproval = { refund: 'denied' } as const;
  // @ts-expect-error It's specified more than once.
  new ToolLoopAgent({ model, tools, toolApproval, ...observe({ session, ask: ['refund'] }) });
  new ToolLoopAgent({ model, tools, toolApproval, ...observe({ session }) });
  const agent = new ToolLoopAgent<ObserveSettings, typeof tools>({
    ...{ model, tools, toolApproval },
    prepareCall: ({ options, ...settings }) => ({ ...settings, ...options }),
  });
  observe<typeof tools>({ session, toolApproval: agent.settings.toolApproval });
  observe<typeof tools>({
    session,
    toolApproval: { refund: ({ order }) => (order > 100 ? 'user-approval' : undefined) },
  });
});

it('without an emitter of its own, the warning goes to onIssue', async () => {
  const onIssue = vi.fn();
  const { settings } = refunding();
  const observed = observe({ agent: 'support', ask: true, onIssue });
  await generateText({ prompt: 'Go', ...settings, ...observed, telemetry: {} });
  expect(String(onIssue.mock.calls[0]?.[0].error)).toContain('spread observe');
});
