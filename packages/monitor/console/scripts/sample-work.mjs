// A week of sample sessions from several agents, for screenshots and manual testing.
import { digest } from '@aepkit/envelope';

const MODELS = {
  'claude-code': 'claude-opus-4-5',
  codex: 'gpt-5-codex',
  'gemini-cli': 'gemini-2.5-pro',
};
const TOOLS = ['Read', 'Read', 'Read', 'Read', 'Edit', 'Grep', 'Read', 'Edit'];
const FILES = [
  'refund.ts',
  'routes.ts',
  'schema.sql',
  'audit-log.ts',
  'export.ts',
  'currency.ts',
  'worker.ts',
  'mail.ts',
  'limits.ts',
  'README.md',
  'queue.ts',
  'retry.ts',
  'tokens.ts',
];

/** Appends a session's Events to `events`, starting `minutes` before `now`. */
function startSession({ events, now }, agent, id, folder, minutes, branch = 'main') {
  const source = `aep://laptop/agent/${agent}/session/${id}`;
  let time = now - minutes * 60_000;
  let turn = 0;
  let seq = -1;
  const add = (type, data, more = {}) => {
    const event = {
      aep: '0.1',
      id: `${id}-${++seq}`,
      type,
      source,
      agent,
      session: id,
      seq,
      capture: 'redacted',
      time: new Date(Math.min(time, now)).toISOString(),
      ...(turn === 0 ? {} : { run: `${id}-${turn}` }),
      ...more,
      data,
    };
    events.push(event);
    return event.id;
  };
  const script = {
    wait(seconds) {
      time += seconds * 1000;
      return script;
    },
    prompt(prompt) {
      turn += 1;
      add('run.started', { trigger: 'user', prompt });
      return script;
    },
    /** Omit `seconds` to leave the call running. */
    call(name, input, seconds, error, result = { stdout: 'ok' }) {
      const tool = { name };
      const cause = add(
        'tool.requested',
        { tool, args_redacted: input, args_digest: digest(input) },
        { subject: name },
      );
      if (seconds === undefined) return script;
      time += seconds * 1000;
      const data = {
        tool,
        duration_ms: seconds * 1000,
        ...(error === undefined ? { result_redacted: result } : { error: { message: error } }),
      };
      add(error === undefined ? 'tool.completed' : 'tool.failed', data, { subject: name, cause });
      return script;
    },
    /**
     * Adds `count` calls about `pauseSeconds` apart, and token usage for `requests` model requests.
     */
    calls(count, pauseSeconds = 16, requests = count) {
      for (let n = 0; n < count; n += 1) {
        const path = `src/refunds/${FILES[(n * 5 + turn) % FILES.length]}`;
        script
          .call(
            TOOLS[n % TOOLS.length],
            TOOLS[n % TOOLS.length] === 'Edit'
              ? { file_path: path, old_string: `step ${n}`, new_string: `step ${n + 1}` }
              : { file_path: path },
            0.2 + (n % 4),
          )
          .wait(((n * 7) % 5) * (pauseSeconds / 2));
      }
      add(`x.${agent}.run.usage`, {
        models: [
          {
            model: MODELS[agent],
            requests,
            input: requests * 21_000,
            output: requests * 240,
            cache_read: requests * 19_600,
            cache_write: requests * 900,
          },
        ],
      });
      return script;
    },
    title(name) {
      add(`x.${agent}.session.named`, { name });
      return script;
    },
    say(text) {
      add(`x.${agent}.message.replied`, { message_id: `m${seq}`, kind: 'text', text });
      return script;
    },
    run(command, seconds, stdout) {
      return script.call('Bash', { command }, seconds, undefined, { stdout });
    },
    /** `lines` is one hunk of a unified diff, which starts at the line `start`. */
    edit(file, start, lines) {
      const side = (other) => lines.filter((line) => !line.startsWith(other));
      const text = (other) =>
        side(other)
          .map((line) => line.slice(1))
          .join('\n');
      const filePath = `${folder}/${file}`;
      const input = { file_path: filePath, old_string: text('+'), new_string: text('-') };
      const size = { oldLines: side('+').length, newLines: side('-').length };
      const structuredPatch = [{ oldStart: start, newStart: start, ...size, lines }];
      return script.call('Edit', input, 0.2, undefined, { filePath, structuredPatch });
    },
    write(file, content) {
      const input = { file_path: `${folder}/${file}`, content };
      return script.call('Write', input, 0.2, undefined, { type: 'create', content });
    },
    end() {
      add('session.ended', { reason: 'exit' });
    },
    answer(summary) {
      add('run.finished', { summary });
      return script;
    },
    fail(message) {
      add('run.failed', { reason: 'error', error: { message } });
      return script;
    },
    /** With `seconds`, a person answers after that time. */
    ask(command, why, seconds, option = 'allow') {
      const options = [
        { id: 'allow', label: 'Allow' },
        { id: 'deny', label: 'Deny' },
      ];
      const prompt = `Permission requested: Bash — ${why}\n${command}`;
      const subject = add(
        'attention.requested',
        { kind: 'permission', prompt, options, respond_via: ['control'] },
        { subject: 'Bash', severity: 'notice' },
      );
      if (seconds === undefined) return script;
      script.wait(seconds);
      add('attention.answered', { answer: { option }, via: 'control' }, { subject });
      return script;
    },
    choose(prompt, labels) {
      const field = {
        id: 'choice',
        label: prompt,
        type: 'choice',
        required: true,
        other: true,
        choices: labels.map((label) => ({ id: label, label })),
      };
      add(
        'attention.requested',
        { kind: 'form', prompt, fields: [field], respond_via: ['control'] },
        { severity: 'notice' },
      );
    },
  };
  add('session.started', { cwd: folder, client: { name: agent } });
  add(`x.${agent}.session.branch`, { branch });
  return script;
}

/** A whole piece of work, from a failing test to a commit. */
function addCartFix(session) {
  const failure = [
    'Exit code 1',
    ' FAIL  test/cart.test.ts > rounds to whole cents',
    'AssertionError: expected 59.970000000000006 to be 59.97',
    '      Tests  1 failed | 41 passed (42)',
  ];
  const script = session('claude-code', 'cart', '~/code/shop', 14, 'fix/rounding')
    .title('Fix cart totals that are off by a cent')
    .prompt('Some carts are off by a cent at checkout. Find out why and fix it.');
  for (const file of ['cart', 'tax', 'coupons', 'checkout', 'prices']) {
    script.call('Read', { file_path: `~/code/shop/src/${file}.ts` }, 0.2).wait(6);
  }
  const todos = (done) =>
    [
      'Reproduce with a test',
      'Round to whole cents',
      'Run the tests and commit',
      'Open a pull request',
    ].map((content, index) => ({
      content,
      status: ['completed', 'in-progress', 'pending'][Math.sign(index - done) + 1],
    }));
  script
    .edit('test/cart.test.ts', 30, [
      ' ',
      "+it('rounds to whole cents', () => {",
      '+  expect(subtotal([{ price: 19.99, qty: 3 }])).toBe(59.97);',
      '+});',
    ])
    .call('Bash', { command: 'npm test' }, 4.1, failure.join('\n'))
    .say(
      'Reproduced. Prices are floats, and `subtotal()` and `taxFor()` round differently. I’ll round both to whole cents with one helper.',
    )
    .wait(90)
    .write(
      'src/money.ts',
      '/** Rounds an amount to whole cents. */\nexport function cents(amount: number) {\n  return Math.round((amount + Number.EPSILON) * 100) / 100;\n}\n',
    )
    .edit('src/cart.ts', 1, [
      "+import { cents } from './money';",
      " import { taxFor } from './tax';",
    ])
    .edit('src/cart.ts', 14, [
      ' export function subtotal(lines: Line[]) {',
      '-  return lines.reduce((sum, l) => sum + l.price * l.qty, 0);',
      '+  return cents(lines.reduce((sum, l) => sum + l.price * l.qty, 0));',
      ' }',
    ])
    .edit('src/tax.ts', 8, [
      ' export function taxFor(net: number, country: string) {',
      '-  return Math.floor(net * RATES[country] * 100) / 100;',
      '+  return cents(net * RATES[country]);',
      ' }',
    ])
    .wait(120)
    .run('npm test', 3.8, ' Test Files  6 passed (6)\n      Tests  42 passed (42)')
    .run(
      'git add -A && git commit -m "Round cart totals to whole cents"',
      0.3,
      '[fix/rounding f1995c8] Round cart totals to whole cents\n 4 files changed',
    )
    .call('TodoWrite', { todos: todos(3) }, 0.1)
    .calls(0, 0, 40)
    .answer(
      'Fixed. Totals now match the invoice to the cent. Existing orders keep their stored totals.',
    )
    .wait(500)
    .prompt('Looks good. Open a PR.')
    .say('I’ll push the branch first.')
    .ask('git push -u origin fix/rounding', 'Push the branch');
}

function addToday(session) {
  const locked =
    'Exit code 1\n> node scripts/migrate.js --env test\n\nApplying 0042_refund_reason.sql\nerror: lock timeout on table "refunds"\nRolled back.';
  session('claude-code', 'a1', '~/code/payments-api', 56, 'feat/refund-reasons')
    .title('Add a reason to refunds')
    .prompt('Read the refund code and explain it to me')
    .calls(40, 3)
    .answer('Three files take part. The worker writes refunds, the route checks the amount.')
    .wait(100)
    .prompt('A wrong currency gives 500. It should be 422')
    .calls(50, 4)
    .ask('npm install --save-exact ajv', 'To check the body', 140)
    .calls(30, 4)
    .answer('It is 422 now.')
    .wait(140)
    .prompt('refunds.ts is too long. Split it, and keep the tests green')
    .calls(90, 4)
    .ask('git push --force origin main', 'To publish it', 200, 'deny')
    .answer('It is three files now.')
    .wait(160)
    .prompt('Let support see who gave a refund')
    .calls(70, 5)
    .answer(
      'Support now sees who gave a refund, and when.\n\n- The list has a new column.\n- One test was wrong about the time zone. I corrected the test, not the code.',
    )
    .wait(330)
    .prompt('Add a reason to refunds, with a migration')
    .calls(8, 12)
    .call('Bash', { command: 'npm run migrate' }, 41, locked)
    .wait(9)
    .call('Bash', { command: 'npm run migrate' }, 39, locked)
    .call('Task', { description: 'Who keeps a lock on the refunds table?' }, 52)
    .call('Bash', { command: 'npm run migrate' }, 40, locked)
    .ask('rm -rf build && npm run migrate', 'The old build keeps a lock on the refunds table.');
  addCartFix(session);
  session('claude-code', 'i9', '~/code/infra', 11)
    .prompt('Move the staging cluster to the new region')
    .calls(56, 9)
    .choose('Which region should it move to?', ['north-2', 'west-1']);
  session('claude-code', 'j10', '~/code/shop', 27)
    .prompt('Review how the webhook sender retries')
    .calls(64, 11)
    .answer('Two problems: retries ignore Retry-After, and they never end.');
  session('codex', 'b2', '~/code/docs-site', 25.3, 'docs/webhooks-v2')
    .prompt('Rewrite the webhooks guide for version 2')
    .calls(86, 16)
    .call('Edit', { file_path: 'guides/webhooks/verify-signatures.md' });
  session('gemini-cli', 'c3', '~/code/mobile-app', 8)
    .prompt('Find out why the first start takes four seconds')
    .calls(22, 10)
    .call('Shell', { command: './gradlew :benchmark:check' });
  session('codex', 'd4', '~/code/crawler', 33)
    .prompt('Fetch the partner catalogue again, slowly this time')
    .calls(44, 14)
    .fail('Usage limit reached. It ends at 15:00.');
  session('claude-code', 'e5', '~/notes', 51)
    .prompt('Sort the meeting notes of October by project')
    .calls(12, 10)
    .answer('Done. 41 notes in 6 folders; 3 fit nowhere and stayed.');
  for (const [agent, id, folder, prompt, minutes] of [
    ['codex', 'f6', '~/code/docs-site', 'Check every link in the guides', 190],
    ['codex', 'g7', '~/code/crawler', 'Why do some pages come back empty?', 260],
    [
      'claude-code',
      'h8',
      '~/code/payments-api',
      'Can we migrate the settlement job without a pause?',
      320,
    ],
  ]) {
    session(agent, id, folder, minutes).prompt(prompt).calls(30, 30).answer('Done.').end();
  }
}

// Earlier sessions. `PAST` lists each day's call count and topic, oldest first, and the number in
// `TASKS` scales tokens and durations.
const PAST = [
  [11, 'the settlement job'],
  [0, ''],
  [3, 'the mail queue'],
  [14, 'the search cluster'],
  [8, 'the nightly export'],
  [17, 'the audit log'],
];
const TASKS = [
  ['claude-code', 'payments-api', 'Simplify', 5],
  ['codex', 'infra', 'Add alerts for', 3],
  ['gemini-cli', 'docs-site', 'Describe', 1],
];

function addPastDays(session) {
  for (const [day, [size, subject]] of PAST.entries()) {
    for (const [agent, folder, task, weight] of size === 0 ? [] : TASKS) {
      session(
        agent,
        `${agent}-${day}`,
        `~/code/${folder}`,
        (PAST.length - day) * 1440 + 120 - weight * 60,
      )
        .prompt(`${task} ${subject}`)
        .calls(size, 40, size * weight * 4)
        .run(
          weight === 3 ? 'docker build .' : 'npm test',
          size * weight * 5,
          'Tests  42 passed (42)',
        )
        .call(
          'Bash',
          { command: 'npm run e2e' },
          12,
          weight === 5 ? 'Exit code 1\nError: connect ECONNREFUSED 127.0.0.1:5432' : undefined,
        )
        .call(
          'WebFetch',
          { url: 'https://example.com/prices' },
          2.4,
          weight === 1 ? 'login needed' : undefined,
        )
        .ask('make release', 'To publish it', size * weight * 4)
        .answer(
          weight === 3 && day > 3
            ? `Done. Before you migrate ${subject}, turn the alerts off.`
            : 'Done.',
        )
        .end();
    }
  }
}

/** Returns the Events of the last week: several agents, a failure that repeats, and a request. */
export function createSampleWork() {
  const work = { events: [], now: Date.now() };
  const session = (...details) => startSession(work, ...details);
  addToday(session);
  addPastDays(session);
  return work.events;
}

/**
 * Returns a copy of a session as the default level stores it: names, numbers, folder and requests.
 * Its id begins with `bare-`.
 */
export function withoutText(events, id) {
  return events
    .filter((event) => event.session === id)
    .map((event) => {
      const copy = { ...event, session: `bare-${id}`, source: `${event.source}/bare` };
      if (/^(?:session|attention)\./.test(event.type)) return copy;
      const data = {
        ...event.data,
        prompt: undefined,
        summary: undefined,
        args_redacted: undefined,
        result_redacted: undefined,
        error: event.data.error && { type: 'exit' },
      };
      return { ...copy, capture: 'metadata', data };
    });
}
