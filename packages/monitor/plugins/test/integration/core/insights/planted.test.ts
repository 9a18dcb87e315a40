// 200 sessions of ordinary work, with expensive habits planted among it.
import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { Insights } from '@aepkit/model/api';
import { afterAll, beforeAll, expect, it } from 'vitest';

import {
  DAY,
  listSessions,
  MINUTE,
  readInsights,
  Session,
  START,
  store,
} from '../../../core/insights/sessions.js';
import { startHistory } from '../../../core/support.js';

let seed = 46;
/** Returns a whole number below `limit`, the same in every run. */
function below(limit: number): number {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed % limit;
}
const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)]!;
const hex = (): string => below(2 ** 30).toString(16);

const PROJECTS = ['shop', 'shop', 'payments-api', 'ml-pipeline', 'docs', 'acme/web', 'globex/web'];
const NOUNS = 'cart order user coupon invoice tax search image login report queue audit'.split(' ');
const name = (): string => `${pick(NOUNS)}-${pick(NOUNS)}`;
const file = (): string => `src/${pick(NOUNS)}/${pick(NOUNS)}.ts`;

/** Ordinary work. Failing tests and empty searches outnumber every habit. */
const NOISE: readonly ((session: Session) => unknown)[] = [
  (s) => s.run(pick(['git status', 'git diff', `ls src/${pick(NOUNS)}`, `cat ${file()}`]), 80),
  (s) => s.run(pick(['npm test', 'npm run lint', 'pytest -q', 'npx tsc']), 2000 + below(20_000)),
  (s) => s.edit(file()),
  (s) => s.call('Read', { file_path: `${s.worktree}/${file()}` }),
  (s) => s.fail('npm test', `✖ ${name()}\nAssertionError: expected ${below(9)} to equal 10`),
  (s) => s.fail('pytest -q', `E   assert ${below(9)} == 10\nFAILED tests/test_${pick(NOUNS)}.py`),
  (s) => s.fail('go test ./...', `--- FAIL: TestTax\n  tax_test.go:${below(90)}: got 1, want 2`),
  (s) => s.fail(pick([`grep -rn ${name()} src`, `git log --oneline | rg ${name()}`]), ''),
  (s) => pick(MISHAPS)(s),
];
const MISHAPS: typeof NOISE = [
  (s) => s.edit(file(), 'String to replace not found in file.'),
  (s) => s.call('Read', { file_path: file() }, { error: 'File does not exist.' }),
  (s) => s.fail(`cat ${file()}`, `cat: ${file()}: No such file or directory`),
  (s) =>
    s.fail(
      'npx tsc',
      `${file()}(${below(99)},3): error TS2304: Cannot find name '${pick(NOUNS)}'.`,
    ),
  (s) =>
    s.fail('npx tsc', `${file()}(9,3): error TS2554: Expected ${below(4)} arguments, but got 5.`),
  (s) => s.fail('git merge main', `CONFLICT (content): Merge conflict in ${file()}`),
  (s) =>
    s.fail(
      'npm run lint',
      `  ${below(99)}:7  error  '${pick(NOUNS)}' is never used  no-unused-vars`,
    ),
  (s) => s.fail(`node ${name()}.js`, `TypeError: ${pick(NOUNS)}.${pick(NOUNS)} is not a function`),
  (s) =>
    s.fail(
      'curl -f localhost:3000',
      `curl: (22) The requested URL returned error: ${pick([404, 500])}`,
    ),
];

/** Each habit, the projects that have it, and one occurrence. */
const HABITS = {
  database: [
    'shop',
    (s) =>
      s.fail(
        pick([
          'npm run e2e',
          `cd ${s.worktree} && CI=1 npm run e2e -- ${name()}`,
          'timeout 600 npm run e2e',
        ]),
        `> e2e\n[${new Date(START + below(DAY)).toISOString()}] Error: connect ECONNREFUSED 127.0.0.1:5432\n  ${1 + below(9)} failed`,
        { ms: 20_000 },
      ),
  ],
  python: [
    'ml-pipeline docs',
    (s) =>
      s.fail(
        pick([`python scripts/${name()}.py`, 'python -m pytest', 'python -c "print(1)"']),
        pick([
          `/bin/bash: line ${below(9)}: python: command not found`,
          '(eval):1: command not found: python',
        ]),
        { code: 127 },
      ),
  ],
  schema: [
    'payments-api',
    (s) =>
      s.edit(
        'src/generated/schema.ts',
        pick([
          'File has been modified since read.',
          'File has been modified since read.',
          'Found 2 matches.',
        ]),
      ),
  ],
  upstream: [
    'acme/web globex/web',
    (s) =>
      s.fail('git push', `fatal: The current branch ${name()} has no upstream branch.`, {
        code: 128,
      }),
  ],
  container: [
    'shop',
    (s) =>
      s.fail(
        `docker compose -f deploy/${name()}.yml up -d`,
        `Error: container "${hex()}${hex()}" is unhealthy after ${below(90)}s, see /tmp/${hex()}/health.log`,
      ),
  ],
} satisfies Record<string, [projects: string, occur: (session: Session) => unknown]>;

const planted = new Map(Object.keys(HABITS).map((habit) => [habit, [] as string[]]));

function plantHabits(session: Session, project: string): void {
  for (const [habit, [projects, occur]] of Object.entries(HABITS)) {
    if (!projects.split(' ').includes(project) || below(2) === 0) continue;
    occur(session);
    planted.get(habit)?.push(session.name);
  }
}

function generateSession(): Session {
  const project = pick(PROJECTS);
  const root = `~/code/${project}`;
  const worktree = pick([root, `${root}/.claude/worktrees/${name()}`, `${root}-${name()}`]);
  const at = START + below(29 * DAY);
  const session = new Session({ at, project: root, worktree, branch: pick(['main', name()]) });
  const model = project === 'ml-pipeline' ? 'claude-opus-4-1' : 'claude-sonnet-4-5';
  session.respond({ model, input: 50_000, cache_write: 50_000 });
  for (let turn = 1; turn <= 3; turn += 1) {
    const isCold = project === 'docs' || below(20) === 0;
    const cached = isCold ? 0 : 40_000 + turn * 10_000;
    const input = 50_000 + turn * 10_000;
    session.reply((isCold ? 20 + below(100) : 1) * MINUTE);
    for (let step = 0; step < 4; step += 1) pick(NOISE)(session);
    session.respond({ model, input, cache_read: cached, cache_write: input - cached });
    plantHabits(session, project);
  }
  if (below(4) === 0) {
    const build = pick([
      'docker build .',
      `cd api && sudo docker build -t ${name()} . 2>&1 | tail`,
    ]);
    session.run(build, (3 + below(3)) * MINUTE);
  }
  // Quick, but it waits for lunch to end.
  if (below(4) === 0) session.run('git push', 1000, 60 * MINUTE);
  return session;
}

let monitor: TestEndpoint;
let insights: Insights;

beforeAll(async () => {
  monitor = await startHistory();
  await store(monitor, Array.from({ length: 200 }, generateSession));
  insights = await readInsights(monitor);
}, 60_000);

afterAll(() => monitor.close());

it.each([
  ['database', { name: 'npm run e2e', error: 'Error: connect ECONNREFUSED 127.0.0.1:5432' }],
  ['python', { name: 'python', error: 'command not found: python' }],
  ['schema', { action: 'edit', name: 'src/generated/schema.ts', projectName: 'payments-api' }],
  ['upstream', { name: 'git push', error: expect.stringContaining('no upstream') as string }],
  ['container', { name: 'docker compose up', projectName: 'shop' }],
])(
  'the habit "%s" is one of the top five failures, with all its sessions',
  async (habit, wanted) => {
    const row = insights.failures.rows.slice(0, 5).find(({ name }) => name === wanted.name);
    const occurrences = planted.get(habit)!;
    const sessions = [...new Set(occurrences)].sort();
    expect(row).toMatchObject({
      ...wanted,
      failures: occurrences.length,
      sessions: sessions.length,
    });
    expect(await listSessions(monitor, row!)).toEqual(sessions);
  },
);

it('the project with the expensive model costs the most, and worktrees count for their project', () => {
  const names = insights.cost.byProject.rows.map(({ projectName }) => projectName);
  expect(names[0]).toBe('ml-pipeline');
  expect(names.toSorted()).toEqual([...new Set(PROJECTS)].sort());
});
