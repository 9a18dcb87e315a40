import {
  createEmitter,
  type EmitterIssue,
  type EmitterOptions,
  memoryTransport,
} from '@aepkit/emitter';
import { describe, expect, it, vi } from 'vitest';

import { observe, type ObserveOptions } from '../src/index.js';
import {
  call,
  errorOf,
  FUNCTIONS,
  lastPrompt,
  mockModel,
  openSession,
  refunding,
  startApp,
} from './support.js';

const HIDDEN = { type: 'Error', message: 'An error occurred.' };

const TARGETS: Record<
  string,
  (options: EmitterOptions) => ObserveOptions | Promise<ObserveOptions>
> = {
  transport: (options) => options,
  emitter: (options) => ({ emitter: createEmitter(options) }),
  session: async (options) => ({ session: await createEmitter(options).session() }),
};

describe.each(FUNCTIONS)('%s', (_, generate) => {
  /** Runs a turn whose tool fails, and then its model. Returns what their Events say. */
  async function fail(app: ReturnType<typeof startApp>, options: ObserveOptions) {
    const { tools } = refunding(() =>
      Promise.reject(new RangeError('no orders_v2\nat all')),
    ).settings;
    const model = mockModel(
      [call('refund', { order: 7 })],
      new TypeError('no db.internal', { cause: new Error('refused') }),
    );
    await errorOf(generate({ model, tools, ...observe(options) }));
    const failures = await Promise.all(['tool.failed', 'run.failed'].map(app.find));
    return failures.map(({ data }) => data?.error);
  }

  it.each(Object.entries(TARGETS))(
    "with %s, only the developer learns the server's errors",
    async (_, toTarget) => {
      const app = startApp();
      const warnings: string[] = [];
      const onIssue = ({ error }: EmitterIssue) => warnings.push(String(error));
      expect(await fail(app, await toTarget({ ...app.options, onIssue }))).toEqual([
        HIDDEN,
        HIDDEN,
      ]);
      expect(JSON.stringify(app.stored)).not.toMatch(/orders_v2|db\.internal|cwd/);
      expect(warnings).toEqual([
        expect.stringMatching(/the tool refund failed in session \w+: no orders_v2.+at all$/),
        expect.stringMatching(/a turn failed in session \w+: no db\.internal \(refused\)$/),
      ]);
    },
  );

  it('describeError chooses what users read, and hides an error that it throws on', async () => {
    const app = startApp();
    const describeError = (error: unknown) => {
      if (error instanceof RangeError) return 'No such order';
      throw error;
    };
    const errors = await fail(app, { ...app.options, describeError, onIssue: vi.fn() });
    expect(errors).toEqual([{ type: 'Error', message: 'No such order' }, HIDDEN]);
  });

  it('the form that finds a monitor reports errors as they are', async () => {
    const app = startApp();
    const address = { url: await app.aep.listen(0), token: 'a-token-for-these-tests-only' };
    expect(await fail(app, { ...address, agent: 'support', name: 'kim', ceiling: 'full' })).toEqual(
      [
        { type: 'RangeError', message: 'no orders_v2\nat all' },
        { type: 'TypeError', message: 'no db.internal' },
      ],
    );
  });

  it.each([
    ['is a warning while its turn is running', false, 1],
    ['is expected after a stop', true, 0],
  ])("a tool's AbortError %s", async (_, isStopped, count) => {
    const { session, warnings, find } = await openSession();
    const controller = new AbortController();
    const { settings } = refunding(() => {
      if (isStopped) controller.abort();
      throw new DOMException('the bank took too long', 'AbortError');
    });
    await errorOf(
      generate({ ...settings, ...observe({ session, abortSignal: controller.signal }) }),
    );
    await find('tool.failed');
    expect(warnings).toHaveLength(count);
  });

  it("a tool name that the model made up can't forge a line in the log", async () => {
    const { session, warnings } = await openSession();
    const model = mockModel([call('a\nb')]);
    await generate({ ...refunding().settings, model, ...observe({ session }) });
    expect(warnings).toContainEqual(expect.stringContaining('the tool a b failed'));
  });

  it("the reason for a denial doesn't quote a transport's error", async () => {
    const listen = () => Promise.reject(new Error('no route to broker.internal'));
    const transport = { ...memoryTransport(), attach: vi.fn(), listen };
    const { session, warnings } = await openSession({ transport });
    const { settings } = refunding();
    await generate({ ...settings, ...observe({ session, ask: true }) });
    expect(lastPrompt(settings.model)).toContain('nobody could allow this call');
    expect(warnings[0]).toContain('broker.internal');
  });
});

it('describeError has to be a function', () => {
  expect(() => observe({ agent: 'support', describeError: true as never })).toThrow(TypeError);
});
