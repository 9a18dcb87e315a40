// Generates a history of finished sessions, as a busy developer has it after three months. The same
// count always gives the same sessions, relative to `now`.
import { parseEvent } from '@aepkit/envelope';
import { openHistory } from '@aepkit/history';

const DAYS = 90;
const DAY_MS = 86_400_000;
const BATCH_SESSIONS = 20;

const PROJECTS =
  `shop payments-api mobile-app ml-pipeline infra docs-site acme/web globex/web billing
  search auth admin design-system notifications cli`.split(/\s+/);
const AGENTS = [
  ['claude-code', 'claude-sonnet-4-5'],
  ['claude-code', 'claude-opus-4-5'],
  ['codex', 'gpt-5'],
  ['opencode', 'claude-sonnet-4-5'],
  ['gemini-cli', 'gemini-2.5-pro'],
];
const VERBS = ['Fix', 'Add tests for', 'Speed up', 'Refactor', 'Document', 'Review', 'Simplify'];
const SUBJECTS =
  `cart totals, coupon codes, webhook retries, image uploads, the login flow, rate limits,
  invoice exports, order routes, the search index, refunds, the audit log`.split(/,\s+/);
const FOLLOW_UPS = ['yes', 'continue', 'Now handle the empty case too', 'Commit that, please'];
const FAILURES = [
  ['npm run e2e', (id) => `Error: connect ECONNREFUSED 127.0.0.1:${5000 + (id % 500)}`],
  ['python scripts/seed.py', () => 'bash: python: command not found'],
  ['npm test', (id) => `AssertionError: expected ${id % 90} to be 0\nTests  2 failed | 40 passed`],
];
/** How the last turn ends, if it doesn't just finish. */
const ENDS = [
  ['run.cancelled', { reason: 'user' }],
  ['run.failed', { reason: 'error', error: { message: 'API Error: 500 Internal server error' } }],
  ['run.failed', { reason: 'error', error: { message: "You've hit your usage limit" } }],
  undefined,
];

/** Returns a function that gives integers below its argument (xorshift). */
function createRandom(seed) {
  let state = Math.imul(seed + 1, 2_654_435_761) || 1;
  return (below) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % below;
  };
}

/** Returns a call: its tool, input, duration in milliseconds, and result or error. */
function createCall(random, folder, subject) {
  const path = `${folder}/src/${subject.replaceAll(' ', '-')}-${random(8)}.ts`;
  const kind = random(20);
  if (kind < 7) return ['Read', { file_path: path }, 20, { result: `// ${subject}\nexport {};` }];
  if (kind < 12) {
    const added = `const limit = ${random(1000)};\n`.repeat(1 + random(12));
    const input = { file_path: path, old_string: 'const limit = 0;\n', new_string: added };
    return ['Edit', input, 40, { result: 'The file has been updated.' }];
  }
  const run = (command, ms, end) => ['Bash', { command }, ms + random(ms), end];
  if (kind < 15) return run('npm test', 4000, { result: 'Tests  42 passed (42)' });
  if (kind < 17) return run(`rg "${subject}" src`, 100, { result: `${path}:12: ${subject}` });
  if (kind < 18) return run('docker build -t app .', 60_000, { result: 'Successfully built' });
  const [command, describe] = FAILURES[random(FAILURES.length)];
  return run(command, 2000, { error: `Exit code 1\n${describe(random(10_000))}` });
}

/** Returns the Events of one session, about 60 on average. */
function generateSession(index, startedAt) {
  const random = createRandom(index);
  const pick = (list) => list[random(list.length)];
  const [agent, model] = pick(AGENTS);
  // Some projects are much busier than others.
  const project = `~/code/${PROJECTS[Math.min(random(PROJECTS.length), random(PROJECTS.length))]}`;
  const subject = pick(SUBJECTS);
  const branch = random(2) === 0 ? 'main' : `feat/${subject.split(' ').at(-1)}-${random(30)}`;
  const folder = random(5) === 0 ? `${project}/.claude/worktrees/task-${random(4)}` : project;
  const session = `${random(2 ** 32)
    .toString(16)
    .padStart(8, '0')}-${index}`;
  const source = `aep://laptop/agent/${agent}/session/${session}`;

  const events = [];
  let time = startedAt;
  const add = (type, data, run, ms = 1500) => {
    time += ms;
    const seq = events.length;
    const about = { id: `${session}-${seq}`, time: new Date(time).toISOString(), source, agent };
    events.push({ aep: '0.1', type, ...about, session, seq, run, capture: 'redacted', data });
  };

  add('session.started', { cwd: folder, 'gen_ai.request.model': model });
  add(`x.${agent}.session.branch`, { branch });
  const turns = 1 + random(7);
  for (let turn = 1; turn <= turns; turn += 1) {
    const run = `run-${turn}`;
    const prompt = turn === 1 ? `${pick(VERBS)} ${subject} (ticket ${index})` : pick(FOLLOW_UPS);
    add('run.started', { trigger: 'user', prompt }, run, 1000 * (10 + random(400)));
    for (let calls = 1 + random(11); calls > 0; calls -= 1) {
      const [name, input, ms, { result, error }] = createCall(random, folder, subject);
      const tool = { name, call_id: `call-${events.length}` };
      add('tool.requested', { tool, args_redacted: input }, run);
      if (error === undefined) add('tool.completed', { tool, result_redacted: result }, run, ms);
      else add('tool.failed', { tool, error: { message: error } }, run, ms);
    }
    const input = 100_000 + random(300_000);
    const tokens = { input, output: random(8000), cache_read: input - 20_000, cache_write: 15_000 };
    add(`x.${agent}.run.usage`, { models: [{ model, requests: 8, ...tokens }] }, run);
    const summary = `## Summary\n- I updated **${subject}** in \`src\`, and the tests pass.`;
    const end = turn === turns && random(6) === 0 ? pick(ENDS) : ['run.finished', { summary }];
    if (end !== undefined) add(...end, run);
  }
  if (random(2) === 0) add('session.ended', { reason: 'normal' });
  return events;
}

/** Writes sessions of the last 90 days into a SQLite history. Returns the number of Events. */
export async function writeSessions(path, count, now = Date.now()) {
  const history = await openHistory({ path });
  let total = 0;
  for (let first = 0; first < count; first += BATCH_SESSIONS) {
    const events = generateBatch(first, count, now).map((json) => parseEvent(json));
    await history.append(events, { name: 'owner', mayAdopt: true, isExempt: () => false });
    total += events.length;
  }
  await history.caughtUp();
  await history.close();
  return total;
}

/** Returns the JSON texts of the sessions from an index on, oldest first. */
function generateBatch(first, count, now) {
  const texts = [];
  for (let index = first; index < Math.min(count, first + BATCH_SESSIONS); index += 1) {
    // The last session starts two hours ago, so that all are over.
    const startedAt = now - 7_200_000 - Math.round((DAYS * DAY_MS * (count - 1 - index)) / count);
    for (const event of generateSession(index, startedAt)) texts.push(JSON.stringify(event));
  }
  return texts;
}
