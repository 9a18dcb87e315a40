// What aepkit says that an agent has changed, compared with what Git says.
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';

import { readJson, writeJson } from '../lib/files.mjs';
import { FINISHED } from '../lib/steps.mjs';

const ANSWER = 'All is mended.';
const numbered = (line) => Array.from({ length: 30 }, (_, index) => line(index + 1)).join('');
const FILES = {
  'cart.js': numbered((number) => `\t\tline ${number}${number % 10 === 5 ? ' tax' : ''}\n`),
  'crlf.txt': 'one\r\ntwo\r\nthree\r\n',
  'no-newline.txt': 'one\ntwo',
  'same.txt': 'one\ntwo\n',
  'readme.md': 'one\ntwo\nthree\n',
  'old.js': numbered((number) => `old ${number}\n`),
  'gone.js': 'gone\n\n',
};

/** The calls of an agent that has tools to edit and to write, and moves files with its shell. */
function editCalls(t) {
  const isUpper = ['claude', 'kimi'].includes(t.agent.name);
  const key = { claude: 'file_path', opencode2: 'path', kimi: 'path' }[t.agent.name] ?? 'filePath';
  const call = (name, file, input) => ({
    name: isUpper ? name : name.toLowerCase(),
    input: { [key]: t.path(file), ...input },
  });
  const edit = (file, from, to, all = false) =>
    call(
      'Edit',
      file,
      isUpper
        ? { old_string: from, new_string: to, replace_all: all }
        : { oldString: from, newString: to, replaceAll: all },
    );
  const changed = ['cart.js', 'crlf.txt', 'no-newline.txt', 'same.txt', 'readme.md'];
  return [
    changed.map((file) => call('Read', file)),
    [edit('cart.js', 'line 12', 'twelve $&\n\t\tmore'), edit('crlf.txt', 'two', '2')],
    [edit('cart.js', ' tax', ' vat', true), edit('no-newline.txt', 'two', '2')],
    [edit('same.txt', 'two', '2'), call('Write', 'tax.js', { content: 'tax = 7\n\trate\n' })],
    [edit('same.txt', '2', 'two'), edit('tax.js', '7', '19')],
    [edit('cart.js', 'missing', 'fails'), call('Write', 'readme.md', { content: 'one\n2\n' })],
    [t.agent.run('mkdir lib && mv old.js lib/new.js && rm gone.js')],
  ];
}

/** The calls of an agent that does everything with patches. */
function patchCalls(t) {
  const patch = (...lines) => {
    const text = ['*** Begin Patch', ...lines, '*** End Patch'].join('\n');
    if (t.agent.aepName === 'codex') return [{ name: 'apply_patch', input: text }];
    const name = t.agent.name === 'opencode2' ? 'patch' : 'apply_patch';
    return [{ name, input: { patchText: text } }];
  };
  const update = (file, ...lines) => [`*** Update File: ${file}`, '@@', ...lines];
  const move = (from, to) => [`*** Update File: ${from}`, `*** Move to: ${to}`, '@@'];
  return [
    patch(...update('cart.js', '-\t\tline 12', '+\t\ttwelve', '+\t\tmore')),
    patch(...update('cart.js', '-\t\tmore', '+\t\tmost', '@@', '-\t\tline 28', '+\t\t28')),
    patch(...update('no-newline.txt', '-two', '+2'), ...update('same.txt', '-two', '+2')),
    patch(...update('same.txt', '-2', '+two'), '*** Add File: tax.js', '+tax = 7', '+\trate'),
    patch(...update('tax.js', '-tax = 7', '+tax = 19'), '*** Add File: scratch.js', '+scratch'),
    patch(...update('cart.js', '-missing', '+fails')),
    patch(...move('old.js', 'between.js'), '-old 2', '+new 2', '*** Delete File: gone.js'),
    patch(...move('between.js', 'lib/new.js'), '-old 20', '+new 20'),
    patch('*** Delete File: scratch.js', '*** Delete File: readme.md'),
    patch('*** Add File: readme.md', '+one', '+2'),
  ];
}

// Where an agent reports too little for Git's diff: what aepkit has to say instead, by file.
const UNSEEN = { 'gone.js': 'unseen', 'lib/new.js': 'unseen' };
const LIMITS = {
  kilo: { ...UNSEEN, 'no-newline.txt': 'dedented' },
  opencode2: { ...UNSEEN, 'readme.md': 'overwritten' },
  opencode: {
    ...UNSEEN,
    'readme.md': 'overwritten',
    'crlf.txt': 'dedented',
    'no-newline.txt': 'dedented',
  },
  kimi: {
    ...UNSEEN,
    'readme.md': 'overwritten',
    'cart.js': 'excerpt, every-match',
    'crlf.txt': 'excerpt',
    'no-newline.txt': 'excerpt',
    'same.txt': 'excerpt, excerpt',
  },
};

const git = (t, ...words) => execFileSync('git', words, { cwd: t.path('.'), encoding: 'utf8' });

function prepare(t) {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(t.path(name), text);
  git(t, 'init', '--initial-branch', 'main');
  git(t, 'add', '.');
  git(t, '-c', 'user.name=Dev', '-c', 'user.email=dev@example.com', 'commit', '-m', 'Start');
  if (t.agent.name !== 'claude') return;
  // Claude Code reports what commands change in this mode. As root, it takes it only in a sandbox.
  t.setVariable('IS_SANDBOX', '1');
  const file = t.path('../.claude/settings.json');
  writeJson(file, { ...readJson(file), skipDangerousModePermissionPrompt: true });
}

/** Returns the diff of each file by its name, without what aepkit leaves out or can't know. */
function byFile(diff) {
  const text = diff
    .replace(/^(?:index|similarity|#) .*\n|\r/gm, '')
    .replace(/^@@ -(\d+)\S* \+(\d+).*/gm, '@@ -$1 +$2');
  const files = text.split(/^(?=diff --git )/m).filter(Boolean);
  return Object.fromEntries(files.map((file) => [/ b\/(.*)/.exec(file)[1], file]));
}

async function compareWithGit(t, when, limits) {
  // Codex reports one line of context, and the others at least three.
  const context = `--unified=${t.agent.aepName === 'codex' ? 1 : 3}`;
  const ofGit = byFile(git(t, 'diff', '--cached', '--find-renames', context));
  const expected = { ...ofGit, ...limits };
  const [{ sessionId }] = await t.aep.sessions();
  const read = () => t.aep.call('GET /api/sessions/{sessionId}/files', { sessionId, lines: 1000 });
  const names = Object.keys(expected).filter((name) => expected[name] !== 'unseen');
  const readCaveats = async () =>
    (await read()).files.map(({ name, diffs }) => [
      name,
      diffs.map(({ caveat, noDiff }) => caveat ?? noDiff).join(', '),
    ]);
  await t.expect(
    `the files, ${when}`,
    readCaveats,
    names.sort().map((name) => [name, limits[name] ?? '']),
  );

  const shown = byFile((await t.aep.run('show', await t.sessionId(), '--diff')).stdout);
  for (const name of names.filter((each) => (limits[each] ?? 'dedented') === 'dedented')) {
    t.expectNow(`the diff of ${name}, ${when}`, shown[name], ofGit[name]);
  }
  const { mayMissShellEdits } = await read();
  t.expectNow(
    `the note on commands, ${when}`,
    mayMissShellEdits,
    names.length < Object.keys(expected).length,
  );
}

async function play(t, calls, limits = {}) {
  await t.say('Mend the shop', [...calls.map((each) => ({ calls: each })), { text: ANSWER }]);
  await t.idle(ANSWER);
  await t.agree('at the end', FINISHED);
  git(t, 'add', '--all');
  await compareWithGit(t, 'live', limits);

  const importAll = async () => {
    const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
    t.expectNow('aep history import', code, 0);
  };
  await importAll();
  await compareWithGit(t, 'after an import', limits);

  await t.aep.stop();
  rmSync(t.path('../.local/share/aepkit'), { recursive: true });
  await t.aep.start();
  await importAll();
  await compareWithGit(t, 'from the transcript alone', limits);
}

const common = { isTrusted: true, mode: 'bypassPermissions', prepare };

export const scenarios = [
  {
    ...common,
    name: 'net-diff',
    agents: ['claude', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'aep show --diff agrees with git diff, or says why not. Also after an import.',
    run: (t) => play(t, editCalls(t), LIMITS[t.agent.name]),
  },
  {
    ...common,
    name: 'net-diff-of-patches',
    agents: ['codex', 'codex-gpt-5.5'],
    expects: 'Patches that add, change, move and delete files add up to what git diff shows.',
    run: (t) => play(t, patchCalls(t)),
  },
];
