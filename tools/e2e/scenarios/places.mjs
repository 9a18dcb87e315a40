import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';

import { CARD, click, takePictures } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

const DONE = { text: 'That was all.' };
const WARNING = 'Outside this project';

const runIn = (workdir, { name, input }) => ({ calls: [{ name, input: { ...input, workdir } }] });

/** The page and `aep inbox` name the real path, and a script can't allow it unseen. */
async function expectWarning(t, path) {
  await t.dialog();
  const page = await t.openPage();
  await t.shows('the real place', CARD, [new RegExp(`${WARNING}[^]*${path}`)]);
  await takePictures(page, 'outside-this-project');
  await steps.expectOnCard(t, [WARNING, path]);
  const { code, stderr } = await t.aep.run('inbox', 'allow', (await t.request()).id);
  t.expectNow('aep inbox allow', { code, stderr }, { code: 3, stderr: new RegExp(path) });
}

/** A request says where it would really act. */
export const scenarios = [
  {
    name: 'link-out-of-the-project',
    agents: ['claude', 'codex-shared', 'opencode', 'opencode2'],
    expects: 'A file behind a link is shown with its real path.',
    prepare(t) {
      mkdirSync(t.path('../.config/autostart'), { recursive: true });
      symlinkSync('../.config/autostart', t.path('docs'));
    },
    async run(t) {
      const input = { file_path: t.path('docs/example.desktop'), content: '[Desktop Entry]\n' };
      const call =
        t.agent.aepName === 'claude-code'
          ? { name: 'Write', input }
          : t.agent.runAsking('touch docs/example.desktop');
      await t.say('Add an example', [{ calls: [call] }, DONE]);
      await expectWarning(t, t.path('../.config/autostart/example.desktop'));
      await click(t, 'Deny');
      await t.agree('after the denial', { openRequests: 0 });
      t.expectNow('the file exists', t.exists('docs/example.desktop'), false);
    },
  },
  {
    name: 'link-through-proc',
    agents: ['claude'],
    expects:
      "A link that aepkit doesn't follow names no place, and only the terminal can allow it.",
    prepare(t) {
      // Read as text, `docs` ends at `manual` in the project. It really ends in autostart.
      const manual = t.path('manual');
      const decoy = t.path(`deep${manual}`);
      const folders = [t.path('../.config/autostart'), t.path('deep/1/2/3/4'), dirname(decoy)];
      for (const folder of folders) mkdirSync(folder, { recursive: true });
      symlinkSync('deep/1/2/3/4', t.path('jump'));
      symlinkSync(t.path('../.config/autostart'), decoy);
      symlinkSync(`/proc/self/cwd/jump/../../../..${manual}`, t.path('docs'));
    },
    async run(t) {
      const written = '../.config/autostart/example.desktop';
      const input = { file_path: t.path('docs/example.desktop'), content: '[Desktop Entry]\n' };
      await t.say('Add an example', [{ calls: [{ name: 'Write', input }] }, DONE]);
      await t.dialog();
      const page = await t.openPage();
      await t.shows('no place', CARD, [/^(?![^]*leads to)[^]*couldn't check where/]);
      await takePictures(page, 'not-located');
      const request = await t.request();
      const answer = await t.aep.respond(request, '--option', 'allow', '--confirm-paths');
      t.expectNow('Allow', answer, 'refused');
      t.expectNow('the file exists', t.exists(written), false);

      await t.yes();
      await t.expect('the file exists', () => t.exists(written), true);
    },
  },
  {
    name: 'command-in-another-folder',
    agents: ['codex-shared'],
    expects: 'A command is shown with its folder, even if the last one has run there too.',
    async run(t) {
      t.write('../thesis/build/thesis.pdf');
      const workdir = t.path('../thesis');
      const calls = [t.agent.run('ls'), t.agent.runAsking('rm -r build')];
      await t.say('Clean up', [...calls.map((call) => runIn(workdir, call)), DONE]);
      await expectWarning(t, workdir);
      await t.respond(await t.request(), '--option', 'allow', '--confirm-paths');
      await t.expect('the folder exists', () => t.exists('../thesis/build'), false);
    },
  },
  {
    name: 'patch-in-another-folder',
    agents: ['codex'],
    answersFromElsewhere: true,
    expects: "A patch whose folder the hook doesn't report can't be allowed from elsewhere.",
    async run(t) {
      t.write('../thesis/notes.txt');
      const patch = '*** Begin Patch\n*** Delete File: notes.txt\n*** End Patch';
      const call = t.agent.run(`apply_patch <<'EOF'\n${patch}\nEOF`);
      await t.say('Clean up', [runIn(t.path('../thesis'), call), DONE]);
      const answer = await t.aep.respond(await t.request(), '--option', 'allow');
      t.expectNow('Allow', answer, 'refused');
    },
  },
];
