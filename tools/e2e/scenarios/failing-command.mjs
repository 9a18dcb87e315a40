import { globSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

const AGENTS = ['gemini', 'qwen', 'pi'];

function runFailingTest(t) {
  t.write('package.json', JSON.stringify({ scripts: { test: 'echo 1 failing; exit 1' } }));
  return t.runOnce('Run the tests', [
    { calls: [t.agent.run('npm test')], usage: { input: 1000, output: 20 } },
    { text: 'One test fails.', usage: { input: 2000, output: 30 } },
  ]);
}

async function checkTurn(t, when) {
  await t.agree(when, {
    sessions: 1,
    prompts: ['Run the tests'],
    turns: ['finished'],
    calls: ['failed'],
    inputTokens: 3000,
    outputTokens: 50,
  });
}

async function importAll(t) {
  const { code, stdout } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
  t.expectNow('the import succeeds', code, 0);
  t.expectNow('every line is understood', /not understood/.test(stdout), false);
}

/** The least that must hold for an agent whose terminal we don't drive. */
export const scenarios = [
  {
    name: 'failing-command-live',
    agents: AGENTS,
    expects: 'A failing command has failed, its tokens are counted, and an import adds nothing.',
    withoutTerminal: true,
    async run(t) {
      await runFailingTest(t);
      await checkTurn(t, 'after the turn');
      await importAll(t);
      await checkTurn(t, 'after an import');
    },
  },
  {
    name: 'failing-command-imported',
    agents: AGENTS,
    expects: 'An import shows that the command failed, and counts its tokens.',
    withoutTerminal: true,
    withoutHooks: true,
    async run(t) {
      await runFailingTest(t);
      // An import leaves the last turn of a recent transcript open.
      const anHourAgo = Date.now() / 1000 - 3600;
      for (const file of globSync('.{gemini,qwen,pi}/**/*.jsonl', { cwd: t.home })) {
        utimesSync(join(t.home, file), anHourAgo, anHourAgo);
      }
      await importAll(t);
      await checkTurn(t, 'after the import');
    },
  },
];
