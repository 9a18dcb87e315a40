// A small project, and three turns of Claude Code in it.
import { execFileSync } from 'node:child_process';

const USAGE = { input: 42_000, cached: 38_000, output: 400 };

const FILES = {
  'src/refunds/routes.ts': `import { CURRENCIES } from './currency.js';
import { payments, refunds, router } from '../app.js';

router.post('/refunds', async (request, response) => {
  const body = await request.json();
  const currency = CURRENCIES[body.currency].code;
  const payment = await payments.get(body.paymentId);
  if (payment === undefined) return response.status(404).end();

  const left = payment.amount - payment.refunded;
  if (body.amount > left) return response.status(409).json({ left });

  const refund = {
    payment: payment.id,
    amount: body.amount,
    note: body.note,
    currency,
  };
  const { id, status } = await refunds.add(refund);
  response.json({ id, status });
});
`,
  'src/refunds/queue.ts': `import { refund } from '../admin/refund.js';

export async function drain(jobs) {
  for (const job of jobs) {
    await refund(job.id);
  }
}
`,
  'src/refunds/currency.ts': `export const CURRENCIES = { EUR: { code: 'EUR' }, USD: { code: 'USD' } };\n`,
  'src/admin/refund.ts':
    'export const refund = (id, details) => refunds.add({ id, ...details });\n',
  'src/export.ts': "await db.transaction((rows) => rows.all('SELECT * FROM refunds'));\n",
  'migrate.sh': `grep -q lock_timeout db/*.sql && exit
echo 'error: lock timeout on table "refunds"'; exit 1\n`,
  'test.sh': "echo '14 tests passed'\n",
};

/** Writes the project, as a Git repository. */
export function prepareProject(t) {
  for (const [name, text] of Object.entries(FILES)) t.write(name, text);
  t.write('../.gitconfig', '[user]\nname = Dev\nemail = dev@example.com\n');
  const options = { cwd: t.path(''), env: { PATH: process.env.PATH, HOME: t.home } };
  execFileSync('sh', ['-c', 'git init -qb main && git add . && git commit -qm Start'], options);
  const allow = ['Edit', 'Write', 'Bash(sh test.sh)', 'Bash(sh migrate.sh)', 'Bash(git commit *)'];
  t.write('.claude/settings.local.json', JSON.stringify({ permissions: { allow } }));
}

/** Returns the turns as `[prompt, steps]`. The last one asks for permission before it ends. */
export function createTurns(t) {
  const read = (name) => ({ name: 'Read', input: { file_path: t.path(name) } });
  const edit = (name, old_string, new_string) => ({
    name: 'Edit',
    input: { file_path: t.path(name), old_string, new_string },
  });
  const addTask = (subject) => ({ name: 'TaskCreate', input: { subject, description: subject } });
  const setTask = (taskId, status) => ({ name: 'TaskUpdate', input: { taskId, status } });
  const { run } = t.agent;

  const explain = [
    { calls: ['routes', 'queue', 'currency'].map((name) => read(`src/refunds/${name}.ts`)) },
    {
      text: `Three files take part:

1. \`routes.ts\` checks the amount, and **stores the refund**.
2. \`queue.ts\` refunds chargebacks at night.
3. \`currency.ts\` lists what we accept.`,
    },
  ];

  const routes = 'src/refunds/routes.ts';
  const check = `findCurrency(body.currency);
  if (currency === undefined) {
    return response.status(422).json({ error: 'unknown_currency' });
  }`;
  const fix = [
    {
      text: 'The route reads `.code` of a currency that does not exist.',
      calls: [edit(routes, 'CURRENCIES[body.currency].code;', check)],
    },
    { calls: [run('sh test.sh')] },
    { calls: [run('git commit -am "Reject an unknown currency with 422"')] },
    { text: 'It is 422 now, and committed. Should a refund store a reason, too?' },
  ];

  const question = 'Who keeps a lock on the refunds table?';
  const task = 'Look for long transactions';
  t.model.script(task, [
    { calls: [read('src/export.ts')] },
    { text: 'The hourly export. `export.ts` reads all refunds in one transaction.' },
  ]);
  const migration = 'db/0042_refund_reason.sql';
  const alter = 'ALTER TABLE refunds ADD COLUMN reason text;';
  const subagent = { description: question, prompt: task };
  const extend = [
    {
      thinking: 'Old refunds have no reason, so the column must allow null.',
      calls: [read(routes), read('src/admin/refund.ts'), read('src/refunds/queue.ts')],
    },
    {
      text: `Three places write a refund. None of them stores a reason.

| File | Today | Change |
| --- | --- | --- |
| \`routes.ts\` | asks, then drops it | store it |
| \`queue.ts\` | no reason | set \`chargeback\` |
| \`refund.ts\` | passes it on | none |`,
      calls: [
        addTask('Store the reason in all places'),
        addTask('Add the column, and run the tests'),
        addTask('Update the API guide'),
        setTask('1', 'completed'),
        setTask('2', 'in_progress'),
      ],
    },
    {
      calls: [
        edit(routes, 'body.note,', 'body.note ?? null,\n    reason: parseReason(body.reason),'),
        edit('src/refunds/queue.ts', 'job.id)', "job.id, { reason: 'chargeback' })"),
        { name: 'Write', input: { file_path: t.path(migration), content: `${alter}\n` } },
      ],
    },
    { calls: [run('sh migrate.sh')] },
    { calls: [run('sh migrate.sh')] },
    { calls: [{ name: 'Agent', input: subagent }] },
    {
      text: `The export blocks the migration. I let the migration wait for it:

\`\`\`sql
SET lock_timeout = '2min';
${alter}
\`\`\``,
      calls: [edit(migration, alter, `SET lock_timeout = '2min';\n${alter}`)],
    },
    { calls: [run('sh deploy.sh')] },
    { text: 'Refunds store a reason now.' },
  ];

  return [
    ['Read the refund code and explain it to me', explain],
    ['A wrong currency gives 500. It should be 422', fix],
    ['Add a reason to refunds, with a migration', extend],
  ].map(([prompt, steps]) => [prompt, steps.map((step) => ({ usage: USAGE, ...step }))]);
}
