// What an agent says, thinks, plans and changes, as the conversation of its session.
import { execFileSync } from 'node:child_process';

import { enableTasks, FINISHED } from '../lib/steps.mjs';

const THINKING = 'The price may be a quince.';
const REMARK = 'I build the kumquat first.';
const REPORT = 'The audit found a medlar.';
const ANSWER = 'All is **mended**.';
/** The last line is too far from `two` to be in a diff. */
const CART = ['one', 'two', ...'abcdefgh', 'persimmon'].join('\n');
const COMMIT = 'git add cart.js && git commit -m "Mend the price"';

/** By agent: calls that change the line `two` of cart.js and add tax.js, and a to-do list. */
const TOOLS = {
  claude: (t) => ({
    edits: [
      [{ name: 'Read', input: { file_path: t.path('cart.js') } }],
      [
        {
          name: 'Edit',
          input: { file_path: t.path('cart.js'), old_string: 'two', new_string: '2' },
        },
      ],
      [{ name: 'Write', input: { file_path: t.path('tax.js'), content: 'tax\n' } }],
    ],
    todos: [
      [{ name: 'TaskCreate', input: { subject: 'Mend the price', description: 'In the cart' } }],
      [{ name: 'TaskUpdate', input: { taskId: '1', status: 'in_progress' } }],
    ],
    delegate: { name: 'Agent', input: { description: 'Audit', prompt: 'Audit the cart' } },
  }),
  codex: () => ({
    edits: [
      [
        {
          name: 'apply_patch',
          input: patch('*** Update File: cart.js', '@@', ' one', '-two', '+2'),
        },
      ],
      [{ name: 'apply_patch', input: patch('*** Add File: tax.js', '+tax') }],
    ],
    todos: [
      [
        {
          name: 'update_plan',
          input: { plan: [{ step: 'Mend the price', status: 'in_progress' }] },
        },
      ],
    ],
  }),
  opencode2: (t) => ({
    edits: [
      [{ name: 'read', input: { path: t.path('cart.js') } }],
      [t.agent.edit(t.path('cart.js'), { oldString: 'two', newString: '2' })],
      [{ name: 'write', input: { path: t.path('tax.js'), content: 'tax\n' } }],
    ],
    todos: [],
    delegate: t.agent.delegate('Audit the cart'),
  }),
  kilo: (t) => ({
    edits: [
      [{ name: 'read', input: { filePath: t.path('cart.js') } }],
      [t.agent.edit(t.path('cart.js'), { oldString: 'two', newString: '2' })],
      [{ name: 'write', input: { filePath: t.path('tax.js'), content: 'tax\n' } }],
    ],
    todos: [
      [
        {
          name: 'todowrite',
          input: {
            todos: [{ content: 'Mend the price', status: 'in_progress', priority: 'high' }],
          },
        },
      ],
    ],
    delegate: t.agent.delegate('Audit the cart'),
  }),
  // The calls of its subagents are not marked.
  kimi: (t) => ({
    edits: [
      [{ name: 'Read', input: { path: 'cart.js' } }],
      [t.agent.edit('cart.js', { oldString: 'two', newString: '2' })],
      [{ name: 'Write', input: { path: 'tax.js', content: 'tax\n' } }],
    ],
    todos: [
      [
        {
          name: 'TodoList',
          input: { todos: [{ title: 'Mend the price', status: 'in_progress' }] },
        },
      ],
    ],
  }),
};

export const scenarios = [
  {
    name: 'conversation',
    agents: Object.keys(TOOLS),
    expects:
      'Thinking, texts, to-do list, edits, commit and report are there once, also after an import.',
    isTrusted: true,
    prepare(t) {
      enableTasks(t);
      if (t.agent.name === 'codex') t.agent.addSetting(t.home, 'tools.update_plan.enabled = true');
      t.write('cart.js', CART);
      const git = (...words) => execFileSync('git', words, { cwd: t.path('.'), stdio: 'ignore' });
      git('init', '--initial-branch', 'main');
      git('config', 'user.name', 'Dev');
      git('config', 'user.email', 'dev@example.com');
    },
    async run(t) {
      const { edits, todos, delegate } = TOOLS[t.agent.name](t);
      t.model.script('Audit the cart', [{ calls: [t.agent.run('echo audit')] }, { text: REPORT }]);
      await t.say('Mend the shop', [
        { thinking: THINKING, text: REMARK, calls: [t.agent.run('sh build.sh')] },
        ...[...todos, ...edits, [t.agent.run(COMMIT)]].map((calls) => ({ calls })),
        { text: ANSWER },
      ]);

      await t.started('build.sh');
      const start = [
        { kind: 'prompt', text: 'Mend the shop' },
        { kind: 'thinking', text: THINKING },
        { kind: 'text', text: REMARK },
      ];
      const running = { kind: 'call', call: { text: 'sh build.sh', outcome: 'running' } };
      await t.expect('during the call', () => readItems(t), [...start, running]);
      t.finish('build.sh');

      await t.idle('mended');
      await t.agree('at the end', FINISHED);
      const list = todos.length === 0 ? [] : [{ text: 'Mend the price', status: 'in-progress' }];
      await t.expect('the tasks', () => callSession(t, 'conversation'), { todos: list });
      const said = [
        ...start,
        { kind: 'edits', fileCount: 2, ...editCounts(t, 2, 1) },
        { kind: 'commit', title: 'Mend the price' },
        { kind: 'text', text: ANSWER },
        { kind: 'end', outcome: 'done', changedFiles: 2 },
      ];
      const withoutCalls = async () =>
        (await readItems(t)).filter(({ kind }) => !kind.startsWith('call'));
      await t.expect('the conversation', withoutCalls, said);
      await checkChanges(t);

      if (delegate !== undefined) {
        await t.say('Ask for help', [{ calls: [delegate] }, { text: 'It is asked.' }]);
        const subagents = async () =>
          (await readItems(t)).filter(({ kind }) => kind === 'subagent');
        await t.expect('the subagent', subagents, [{ title: 'Audit', count: 1, text: REPORT }]);
        await t.agree('after the subagent', { state: 'your-turn' });
      }

      const before = await readItems(t);
      const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
      t.expectNow('aep history import', code, 0);
      await t.expect('after an import', () => readItems(t), before);
      for (const word of ['quince', 'kumquat', 'mended']) await t.finds(word);
      t.expectNow('copies of the file', await t.aep.rows('search', 'persimmon'), []);
      const { stdout } = await t.aep.run('show', await t.sessionId());
      t.expectNow(
        'aep show',
        stdout,
        /> Mend the shop\n.*quince.\n {2}I build the kumquat[^]*Edited cart\.js, tax\.js/,
      );
    },
  },
];

function patch(...lines) {
  return ['*** Begin Patch', ...lines, '*** End Patch'].join('\n');
}

async function callSession(t, route, query) {
  const [session] = await t.aep.sessions();
  const input = { sessionId: session?.sessionId, ...query };
  return session && t.aep.call(`GET /api/sessions/{sessionId}/${route}`, input);
}

async function readItems(t) {
  return (await callSession(t, 'conversation'))?.items ?? [];
}

/** Kimi Code only reports the text that an edit replaces, so its lines aren't counted. */
function editCounts(t, linesAdded, linesRemoved) {
  return t.agent.name === 'kimi' ? { linesAdded: null } : { linesAdded, linesRemoved };
}

async function checkChanges(t) {
  await t.expect('the changes', () => callSession(t, 'files'), {
    files: [
      { name: 'cart.js', change: 'modified', ...editCounts(t, 1, 1) },
      { name: 'tax.js', change: 'added', linesAdded: 1, linesRemoved: 0 },
    ],
    commits: [{ branch: 'main', title: 'Mend the price' }],
  });
  const { edits } = await callSession(t, 'edits');
  const lines = edits.flatMap(({ hunks }) => hunks.flatMap((hunk) => hunk.lines));
  t.expectNow(
    'the diffs',
    lines.filter((line) => !line.startsWith(' ')),
    ['-two', '+2', '+tax'],
  );
  const hits = await t.aep.rows('search', '--changed', 'tax.js');
  t.expectNow('aep search --changed', hits, [{ hits: [{ text: /tax\.js$/ }] }]);
}
