import { readdir, readFile } from 'node:fs/promises';

import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { tempDir, tick } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';

import { fileEpochs } from '../src/epoch-file.js';
import type { CheckedAnswer, CommandHandler, EmitterErrorCode } from '../src/index.js';
import { acks, type Target, target } from './command-target.js';
import { faults, thrownCode } from './support.js';

const PERMISSION = {
  kind: 'permission',
  prompt: 'Go on?',
  options: [
    { id: 'allow', label: 'Yes, go on' },
    { id: 'deny', label: 'No' },
    { id: 'once', label: 'Later' },
    { id: 'never', label: 'Later' },
  ],
} as const;
const FORM = {
  kind: 'form',
  prompt: 'Deploy?',
  fields: [
    {
      id: 'where',
      type: 'select',
      label: 'Where',
      required: true,
      choices: [
        { id: 'eu', label: 'Europe' },
        { id: 'us', label: 'America' },
      ],
    },
    {
      id: 'tags',
      type: 'select',
      label: 'Tags',
      multi: true,
      choices: [
        { id: 'a', label: 'A' },
        { id: 'b', label: 'B' },
      ],
    },
    { id: 'note', type: 'string', label: 'Note' },
    { id: 'count', type: 'number', label: 'Count', min: 1 },
    {
      id: 'other',
      type: 'select',
      label: 'Other',
      multi: true,
      other: true,
      choices: [{ id: 'x', label: 'X' }],
    },
  ],
} as const;

/** Takes every answer, and settles its request. */
const settling = (): ReturnType<typeof vi.fn<CommandHandler>> =>
  vi.fn<CommandHandler>(() => ({ type: 'accepted', execute: (session) => session.settle() }));

function respond({ command }: Target, subject: string, answer: JsonObject, id = 'c1'): WireEvent {
  return command({
    type: 'control.attention.respond',
    id,
    subject,
    cause: subject,
    capture: 'full',
    data: { answer },
  });
}

const results = (fixture: Target): unknown[] =>
  acks(fixture.events()).map(({ type, data }) => data?.reason ?? type);

describe('an invalid answer', () => {
  it.each([
    ['a required field is missing [T-100]', { values: { count: 3 } }],
    ['none of its fields is answered [T-100]', { values: {} }],
    [
      'a required field is inherited [T-100]',
      { values: JSON.parse('{"__proto__":{"where":"eu"}}') as JsonObject },
    ],
    ['a closed select has something else than a choice [T-101]', { values: { where: 'mars' } }],
    ['a closed select has the label of a choice [T-101]', { values: { where: 'Europe' } }],
    ['a closed select has no text [T-101]', { values: { where: 7 } }],
    ['one of several is no choice [T-102]', { values: { where: 'eu', tags: ['a', 'c'] } }],
    ['one of several is no text [T-102]', { values: { where: 'eu', tags: ['a', {}] } }],
    ['a number is out of its range', { values: { where: 'eu', count: 0 } }],
    ['it is text', { text: 'eu' }],
  ])(
    'emitter rejects an invalid answer without calling onCommand, and accepts a valid one afterwards: %s [T-106, C-014]',
    async (_, answer) => {
      const decide = settling();
      const fixture = await target(decide);
      const subject = fixture.session.emit('attention.requested', { data: FORM });
      await fixture.deliver(respond(fixture, subject, answer));
      expect(fixture.events().at(-1)).toMatchObject({
        type: 'control.rejected',
        cause: 'c1',
        data: { reason: 'invalid' },
      });
      expect([decide.mock.calls.length, fixture.session.openRequests]).toEqual([0, [subject]]);
      await fixture.deliver(respond(fixture, subject, { values: { where: 'us' } }, 'c2'));
      expect(results(fixture)).toEqual(['invalid', 'control.accepted']);
      expect(fixture.session.openRequests).toEqual([]);
    },
  );

  it.each(['yes', '', ' ', 'allow it', 'do not allow', 'later'])(
    'an invalid answer permits nothing: text %j on a permission request [T-112, T-115, T-116]',
    async (text) => {
      const decide = settling();
      const fixture = await target(decide, { ceiling: 'full' });
      const subject = fixture.session.emit('attention.requested', { data: PERMISSION });
      await fixture.deliver(respond(fixture, subject, { text }));
      expect([results(fixture), decide.mock.calls.length, fixture.session.openRequests]).toEqual([
        ['invalid'],
        0,
        [subject],
      ]);
    },
  );

  it('an invalid answer permits nothing, whatever the text [T-115]', async () => {
    const fixture = await target(
      (_command, _session, given) => ({
        type: 'accepted',
        execute: () => void applied.push(given?.answer),
      }),
      { ceiling: 'full' },
    );
    const applied: unknown[] = [];
    const subject = fixture.session.emit('attention.requested', { data: PERMISSION });
    const words = ['allow', 'yes, go on', 'deny', 'no', 'once', 'never'];
    const text = fc.oneof(
      fc.string(),
      fc
        .constantFrom(...words)
        .chain((word) => fc.constantFrom(`${word}.`, `not ${word}`, ` ${word.toUpperCase()}`)),
    );
    let count = 0;
    await fc.assert(
      fc.asyncProperty(text, async (given) => {
        const before = applied.length;
        await fixture.deliver(
          respond(fixture, subject, { text: given }, `c${String((count += 1))}`),
        );
        expect(applied.length).toBe(
          words.includes(given.trim().toLowerCase()) ? before + 1 : before,
        );
      }),
      { numRuns: 60 },
    );
  });

  it.each([
    ['an option that was not offered', { option: 'Allow' }],
    ['fields of no form', { values: { where: 'eu' } }],
  ])('emitter rejects an invalid answer: %s', async (_, answer) => {
    const decide = settling();
    const fixture = await target(decide);
    await fixture.deliver(
      respond(fixture, fixture.session.emit('attention.requested', { data: PERMISSION }), answer),
    );
    expect([results(fixture), decide.mock.calls.length]).toEqual([['invalid'], 0]);
  });

  it('emitter rejects an answer to a request that is unknown, closed, or of another session', async () => {
    const decide = settling();
    const fixture = await target(decide);
    const closed = fixture.session.emit('attention.requested', { data: PERMISSION });
    fixture.session.emit('attention.timeout', { subject: closed });
    const other = await fixture.emitter.session();
    const elsewhere = other.emit('attention.requested', { data: PERMISSION });
    const subjects = ['unknown', closed, elsewhere, '__proto__'];
    await fixture.deliver(
      ...subjects.map((subject, index) =>
        respond(fixture, subject, { option: 'allow' }, `c${String(index)}`),
      ),
    );
    expect(results(fixture)).toEqual(subjects.map(() => 'invalid'));
    expect([decide.mock.calls.length, other.openRequests]).toEqual([0, [elsewhere]]);
  });
});

describe('a valid answer', () => {
  it.each([
    [' ALLOW\n', { option: 'allow' }],
    ['yes, GO on', { option: 'allow' }],
    ['No', { option: 'deny' }],
  ])(
    'onCommand gets the effective answer, which is also recorded: text %j [T-110, T-111, T-114]',
    async (text, answer) => {
      const seen: (CheckedAnswer | undefined)[] = [];
      const fixture = await target(
        (_command, _session, given) => {
          seen.push(given);
          return { type: 'accepted', execute: (session) => session.settle() };
        },
        { ceiling: 'full' },
      );
      fixture.session.emit('run.started', { run: 'r' });
      const subject = fixture.session.emit('attention.requested', {
        subject: 'Bash',
        run: 'r',
        data: PERMISSION,
      });
      await fixture.deliver(respond(fixture, subject, { text }));
      expect(seen).toEqual([
        {
          request: {
            id: subject,
            kind: 'permission',
            subject: 'Bash',
            run: 'r',
            options: PERMISSION.options,
          },
          answer,
        },
      ]);
      expect(fixture.events().find(({ type }) => type === 'attention.answered')?.data).toEqual({
        answer,
        via: 'control',
        by: 'human',
      });
    },
  );

  it('an answer with an option keeps its text, and the text does not change the option [T-113]', async () => {
    const fixture = await target(settling(), { ceiling: 'full' });
    await fixture.deliver(
      respond(fixture, fixture.session.emit('attention.requested', { data: PERMISSION }), {
        option: 'deny',
        text: 'allow',
      }),
    );
    expect(fixture.events().find(({ type }) => type === 'attention.answered')?.data).toMatchObject({
      answer: { option: 'deny', text: 'allow' },
    });
  });

  it('a valid answer is settled by one call: answered, then resolved, linked by subject and cause, with the run of the request [C-051, C-058, C-060]', async () => {
    const fixture = await target(settling());
    fixture.session.emit('run.started', { run: 'r' });
    const subject = fixture.session.emit('attention.requested', { run: 'r', data: PERMISSION });
    const asked = respond(fixture, subject, { option: 'allow' });
    await fixture.deliver(asked);
    const events = fixture.events();
    const [answered, resolved] = events.slice(-2);
    expect(
      [answered, resolved].map((event) => [
        event?.type,
        event?.subject,
        event?.run,
        event?.cause,
        event?.data,
      ]),
    ).toEqual([
      [
        'attention.answered',
        subject,
        'r',
        'c1',
        { answer: { option: 'allow' }, via: 'control', by: 'human' },
      ],
      ['attention.resolved', subject, 'r', answered?.id, { resolution: 'answered' }],
    ]);
    expect(faults([...events.slice(0, 2), asked.event, ...events.slice(2)])).toEqual([]);
  });

  it.each([
    ['metadata', { answer: { values: { where: 'eu' } }, via: 'control', by: 'human' }],
    ['full', { answer: { values: { where: 'eu', note: 'secret' } }, via: 'control', by: 'human' }],
    ['none', undefined],
  ] as const)('a valid answer is recorded under a ceiling of %s', async (ceiling, data) => {
    const fixture = await target(settling(), { ceiling });
    await fixture.deliver(
      respond(fixture, fixture.session.emit('attention.requested', { data: FORM }), {
        values: { where: 'eu', note: 'secret', stray: 1 },
      }),
    );
    expect(results(fixture)[0]).toBe('control.accepted');
    expect(fixture.events().find(({ type }) => type === 'attention.answered')?.data).toEqual(data);
    expect(fixture.session.openRequests).toEqual([]);
  });

  it('emitter compares an answer only with the labels that consumers have seen', async () => {
    for (const [ceiling, result] of [
      ['full', 'control.accepted'],
      ['metadata', 'invalid'],
    ] as const) {
      const fixture = await target(settling(), { ceiling });
      await fixture.deliver(
        respond(fixture, fixture.session.emit('attention.requested', { data: PERMISSION }), {
          text: 'yes, go on',
        }),
      );
      expect(results(fixture)).toEqual([result]);
    }
  });

  it('every answer that control accepts can be recorded in a valid stream', async () => {
    const value = fc.constantFrom<unknown>(
      'eu',
      'us',
      'a',
      'x',
      '',
      1,
      2,
      true,
      ['a'],
      ['a', 'b'],
      [],
      ['x', 'free'],
      { a: 1 },
    );
    const values = fc
      .dictionary(fc.constantFrom('where', 'tags', 'note', 'count', 'other', 'stray'), value)
      .map((given) => ({ where: 'eu', ...given }));
    await fc.assert(
      fc.asyncProperty(values, fc.constantFrom('full', 'metadata'), async (given, ceiling) => {
        const fixture = await target(settling(), { ceiling });
        const subject = fixture.session.emit('attention.requested', { data: FORM });
        const asked = respond(fixture, subject, { values: given });
        await fixture.deliver(asked);
        expect(fixture.issues).toEqual([]);
        const taken = results(fixture)[0] === 'control.accepted';
        expect(fixture.session.openRequests).toEqual(taken ? [] : [subject]);
        expect(
          faults([fixture.events()[0]!, asked.event, ...fixture.events().slice(1)]).filter(
            ({ code }) => code !== 'open-attention',
          ),
        ).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });

  it('other commands have no answer, and cannot settle a request', async () => {
    const codes: EmitterErrorCode[] = [];
    const decide = vi.fn<CommandHandler>(() => ({
      type: 'accepted',
      execute: (session) => void codes.push(thrownCode(() => session.settle())),
    }));
    const fixture = await target(decide);
    await fixture.deliver(fixture.command());
    expect([decide.mock.calls[0]?.[2], codes]).toEqual([undefined, ['unknown-request']]);
  });
});

describe('two answers to one request', () => {
  it('two answers to one request have one effect: the later one is invalid, even if its decision started earlier', async () => {
    const waiting: ((decision: Awaited<ReturnType<CommandHandler>>) => void)[] = [];
    const executed: string[] = [];
    const fixture = await target(() => new Promise((resolve) => waiting.push(resolve)));
    const subject = fixture.session.emit('attention.requested', { data: PERMISSION });
    await fixture.deliver(
      respond(fixture, subject, { option: 'allow' }, 'c1'),
      respond(fixture, subject, { option: 'deny' }, 'c2'),
    );
    expect(waiting).toHaveLength(2);
    for (const name of ['second', 'first']) {
      waiting.pop()!({
        type: 'accepted',
        execute: (session) => {
          executed.push(name);
          session.settle();
        },
      });
    }
    await fixture.deliver();
    expect(executed).toEqual(['second']);
    expect(new Map(acks(fixture.events()).map(({ cause, data }) => [cause, data?.reason]))).toEqual(
      new Map([
        ['c2', undefined],
        ['c1', 'invalid'],
      ]),
    );
    expect(fixture.issues).toEqual([]);
  });

  it('two answers to one request have one effect: the later one is busy while the first is being applied, and accepted if that fails', async () => {
    const { promise, reject } = Promise.withResolvers<undefined>();
    const work = [() => promise, () => undefined];
    const fixture = await target(() => ({
      type: 'accepted',
      execute: async (session) => {
        await work.shift()?.();
        session.settle();
      },
    }));
    const subject = fixture.session.emit('attention.requested', { data: PERMISSION });
    await fixture.deliver(respond(fixture, subject, { option: 'allow' }, 'c1'));
    await fixture.deliver(respond(fixture, subject, { option: 'deny' }, 'c2'));
    reject(new Error('half way'));
    await tick();
    await fixture.deliver(respond(fixture, subject, { option: 'deny' }, 'c3'));
    expect(results(fixture)).toEqual(['control.accepted', 'busy', 'control.accepted']);
    expect(fixture.issues).toEqual([{ type: 'command', error: new Error('half way') }]);
    expect(fixture.events().find(({ type }) => type === 'attention.answered')?.data).toMatchObject({
      answer: { option: 'deny' },
    });
  });
});

describe('a cancel', () => {
  const cancel = (fixture: Target, run: string | undefined, id: string, scope = 'run'): WireEvent =>
    fixture.command({
      type: 'control.cancel',
      id,
      data: { scope },
      ...(run === undefined ? {} : { run }),
    });

  it('a cancel of a run that has ended or is unknown is invalid', async () => {
    const decide = vi.fn<CommandHandler>(() => ({ type: 'accepted' }));
    const fixture = await target(decide);
    fixture.session.emit('run.started', { run: 'open' });
    fixture.session.emit('progress.status', { run: 'named' });
    fixture.session.emit('run.started', { run: 'over' });
    fixture.session.emit('run.finished', { run: 'over' });
    await fixture.deliver(
      cancel(fixture, 'unknown', 'c1'),
      cancel(fixture, 'over', 'c2'),
      cancel(fixture, 'open', 'c3'),
      cancel(fixture, 'named', 'c4'),
      cancel(fixture, 'unknown', 'c5', 'session'),
    );
    expect(results(fixture)).toEqual([
      'invalid',
      'invalid',
      'control.accepted',
      'control.accepted',
      'control.accepted',
    ]);
    expect(decide.mock.calls.map(([{ id }]) => id)).toEqual(['c3', 'c4', 'c5']);
  });

  it('a cancel is invalid if its run ends before the decision', async () => {
    const { promise, resolve } = Promise.withResolvers<{ type: 'accepted' }>();
    const fixture = await target(() => promise);
    fixture.session.emit('run.started', { run: 'r' });
    await fixture.deliver(cancel(fixture, 'r', 'c1'));
    fixture.session.emit('run.finished', { run: 'r' });
    resolve({ type: 'accepted' });
    await fixture.deliver();
    expect(results(fixture)).toEqual(['invalid']);
  });

  it('a cancel of a run that may have been forgotten is passed to the program', async () => {
    const decide = (): { type: 'accepted' } => ({ type: 'accepted' });
    const small = await target(decide, { maxQueuedEvents: 10 });
    for (let run = 1; run <= 10_001; run += 1) {
      small.session.emit('run.started', { run: `r${run}` });
    }
    await small.deliver(cancel(small, 'r1', 'c1'));
    expect(results(small)).toEqual(['control.accepted']);
    const named = await target(decide, { epochs: 'clock' }, 'a-session-from-before');
    await named.deliver(cancel(named, 'r1', 'c1'));
    expect(results(named)).toEqual(['control.accepted']);
  });
});

describe('the memory of open requests', () => {
  it('emitter checks answers by their ids after a restart, and stores no labels', async () => {
    await using dir = await tempDir();
    const epochs = (): ReturnType<typeof fileEpochs> => fileEpochs({ path: dir.file('epochs') });
    const before = await target(settling(), { epochs: epochs(), ceiling: 'full' }, 's');
    const asked = before.session.emit('attention.requested', { run: 'r', data: PERMISSION });
    const form = before.session.emit('attention.requested', { data: FORM });
    await before.emitter.close();
    const files = await readdir(dir.file('epochs/sessions'));
    const kept = await Promise.all(
      files.map((name) => readFile(dir.file(`epochs/sessions/${name}`), 'utf8')),
    );
    expect([kept.join('').includes('"once"'), /Later|Europe|Go on/i.test(kept.join(''))]).toEqual([
      true,
      false,
    ]);
    const fixture = await target(settling(), { epochs: epochs(), ceiling: 'full' }, 's');
    expect(fixture.session.openRequests).toEqual([asked, form]);
    await fixture.deliver(
      respond(fixture, asked, { text: 'Yes, go on' }, 'c1'),
      respond(fixture, asked, { option: 'maybe' }, 'c2'),
      respond(fixture, form, { values: { where: 'mars' } }, 'c3'),
      respond(fixture, form, { values: {} }, 'c4'),
      respond(fixture, asked, { text: 'Allow' }, 'c5'),
      respond(fixture, form, { values: { where: 'eu' } }, 'c6'),
    );
    expect(results(fixture)).toEqual([
      'invalid',
      'invalid',
      'invalid',
      'invalid',
      'control.accepted',
      'control.accepted',
    ]);
    expect(fixture.events().find(({ type }) => type === 'attention.resolved')).toMatchObject({
      subject: asked,
      run: 'r',
    });
  });

  it('the memory of open requests is limited, and closing a request makes room for another', async () => {
    const data = { ...PERMISSION, options: [{ id: 'a', label: 'x'.repeat(3_000_000) }] };
    const fixture = await target(settling(), { ceiling: 'full', maxEventBytes: Infinity });
    const first = fixture.session.emit('attention.requested', { data });
    expect(thrownCode(() => fixture.session.emit('attention.requested', { data }))).toBe(
      'too-many-requests',
    );
    fixture.session.emit('attention.requested', {
      data: { kind: 'input', prompt: 'p'.repeat(2_000_000) },
    });
    fixture.session.emit('attention.timeout', { subject: first });
    expect(fixture.session.openRequests).toHaveLength(1);
    fixture.session.emit('attention.requested', { data });
    expect(fixture.session.openRequests).toHaveLength(2);
  });
});
