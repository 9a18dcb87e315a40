// What turns out later: how a command in the background has ended, and that a turn was taken back.
import { IDLE } from '../lib/steps.mjs';

const MAKEFILE = `test:
\t@echo "Tests  2 passed (2)"; sh build.sh; echo "Tests  1 failed | 3 passed (4)"; exit 1
unit:
\t@sh deploy.sh`;

const step = (name, input) => ({ calls: [{ name, input }] });
const findLast = (pattern, request) => [...request.matchAll(pattern)].at(-1)?.[1];

/** By agent: what sends a command to the background, and the steps that ask for its output. */
const BACKGROUND = {
  'claude-code': {
    input: { run_in_background: true },
    polls: [
      step('Read', (request) => ({ file_path: findLast(/written to: (\S+\.output)/g, request) })),
    ],
  },
  codex: {
    input: { yield_time_ms: 1000 },
    polls: [
      step('write_stdin', (request) => ({
        session_id: Number(findLast(/(?:session ID |session_id\\*":)(\d+)/g, request)),
        yield_time_ms: 60_000,
      })),
    ],
  },
  'kimi-code': {
    input: { run_in_background: true, description: 'Run tests' },
    polls: [
      step('TaskOutput', (request) => ({ task_id: findLast(/task_id: (bash-\w+)/g, request) })),
    ],
  },
  opencode: { input: { background: true }, polls: [] },
};

async function readSession(t, route, input) {
  const [{ sessionId } = {}] = await t.aep.sessions();
  return sessionId && t.aep.call(`GET /api/sessions/{sessionId}/${route}`, { sessionId, ...input });
}

/** Checks a session as hooks have reported it, and again after an import. */
async function checkTwice(t, withoutHooks, check) {
  if (!withoutHooks) await check('live');
  const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
  t.expectNow('aep history import', code, 0);
  await check('after an import');
}

/** Runs a command that outlasts its turn. Codex is the only agent that doesn't wake up then. */
async function runInBackground(t, target, script) {
  const { name, input } = t.agent.run(`make ${target}`);
  const launch = step(name, { ...input, ...BACKGROUND[t.agent.aepName].input });
  await t.say(`Start the ${target} run`, [
    launch,
    { text: `The ${target} run is on.` },
    { text: `The ${target} run is over.` },
  ]);
  await t.idle(`The ${target} run is on.`);
  t.finish(script);
  if (t.agent.aepName !== 'codex') await t.idle(`The ${target} run is over.`);
}

/** By agent: takes back the latest turn, whose prompt returns to the input box. */
const REWINDS = {
  async 'claude-code'(t) {
    await t.say('/rewind');
    await t.terminal.waitFor(/\(current\)/);
    await t.terminal.press('Up');
    await t.terminal.pressUntil('Enter', () => t.terminal.has(/Restore conversation/));
    await t.choose('Enter', /Restore conversation/);
  },
  async codex(t) {
    await t.terminal.pressUntil('Escape', () => t.terminal.has(/esc again/i));
    await t.terminal.pressUntil('Escape', () => t.terminal.has(/rewind/i));
    await t.terminal.press('Enter');
    await t.terminal.waitForNo('It is deleted.');
    await t.terminal.waitFor('Conversation reverted');
  },
  async 'kimi-code'(t) {
    await t.say('/undo 1');
    await t.terminal.waitForNo('It is deleted.');
  },
  async opencode(t) {
    await t.say('/undo');
    await t.terminal.waitFor(/reverted/);
  },
};

export const scenarios = [false, true].flatMap((withoutHooks) => [
  {
    name: `background-tests${withoutHooks ? '-imported' : ''}`,
    agents: ['claude', 'codex', 'codex-gpt-5.5', 'opencode2', 'kimi'],
    expects: 'A command in the background is one call, with its whole output and its exit status.',
    isTrusted: true,
    withoutHooks,
    prepare: (t) => t.write('Makefile', MAKEFILE),
    async run(t) {
      await runInBackground(t, 'unit', 'deploy.sh');
      await runInBackground(t, 'test', 'build.sh');
      await t.say('Look at the output', [
        ...BACKGROUND[t.agent.aepName].polls,
        { text: 'One fails.' },
      ]);
      await t.idle('One fails.');
      await checkTwice(t, withoutHooks, async (when) => {
        const rows = [
          { outcome: 'completed', tests: 'passed' },
          { outcome: 'failed', exitCode: 2, tests: 'failed', testsPassed: 5 },
        ];
        await t.expect(`the calls, ${when}`, () => readSession(t, 'calls'), { rows });
        const output = { text: /2 passed \(2\)\n[^]*1 failed/ };
        await t.expect(`the output, ${when}`, () => readSession(t, 'calls/{call}', { call: 2 }), {
          output,
        });
      });
    },
  },
  {
    name: `taken-back${withoutHooks ? '-imported' : ''}`,
    // OpenCode deletes such a turn, so an import never sees it.
    agents: ['claude', 'codex', 'kimi', ...(withoutHooks ? [] : ['opencode', 'opencode2'])],
    expects: 'A turn that was taken back is marked, and keeps its tokens.',
    withoutHooks,
    async run(t) {
      const playTurn = async (prompt, text) => {
        await t.say(prompt, [{ text }]);
        await t.idle(text);
        // Codex looks idle while its last hooks run.
        if (!withoutHooks) await t.agree(`after "${prompt}"`, { ...IDLE, answer: text });
      };
      for (const part of ['coupons', 'cart']) {
        await playTurn(`Delete the ${part}`, 'It is deleted.');
        await REWINDS[t.agent.aepName](t);
        await t.terminal.press('C-u');
        await playTurn(`Document the ${part}`, `See ${part}.md.`);
      }
      if (t.agent.name === 'claude') {
        await t.say(t.agent.quit);
        await t.terminal.waitForExit();
        // Resuming must not look like a rewind.
        const steps = [{ text: 'Bye.', usage: { output: 0 } }];
        await t.runOnce('Thanks', steps, [...t.agent.oneShot, '--continue']);
      }
      const readMarked = async () => {
        const { items = [] } = (await readSession(t, 'conversation')) ?? {};
        return items
          .filter((_, index) => /taken back/.test(items[index + 1]?.text))
          .map(({ text }) => text);
      };
      await checkTwice(t, withoutHooks, async (when) => {
        await t.expect(`the marks, ${when}`, readMarked, ['Delete the coupons', 'Delete the cart']);
        await t.agree(when, { outputTokens: 400, name: /^(?!Delete)/ });
      });
    },
  },
]);
