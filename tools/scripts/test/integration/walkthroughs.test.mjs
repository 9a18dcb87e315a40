// Runs the terminal sessions in the README and the guides as a reader would, against the build.
import { cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';

import { findProgram, launch, reservePort, tempDir } from '@aepkit/testkit';
import { hasQuic } from '@aepkit/testkit/quic';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const PORT = /(?<=--port |PORT=|serve weida:\/\/127\.0\.0\.1:)\d+/;
const SYSTEM_PATH = `${dirname(process.execPath)}:/usr/bin:/bin`;
const READERS = [
  ['a person', [], () => true],
  ['an agent', ['CODEX_THREAD_ID=t'], ({ command }) => !command.includes('--state')],
];

const hasPython = findProgram('python3') !== undefined;

needs('sh');

const readPage = (path) => readFile(join(ROOT, path), 'utf8');

const codeBlocks = (page, language) =>
  page.match(new RegExp(`(?<=^\`\`\`${language}\n)[^]*?(?=^\`\`\`$)`, 'gm')) ?? [];

/** Returns each `$ command` in the page's `console` blocks, with the output shown below it. */
function findSteps(page) {
  const [, ...steps] = codeBlocks(page, 'console').join('').split(/^\$ /m);
  return steps.map((step) => {
    const [command, ...output] = step.trimEnd().split('\n');
    return { command: command.replace(/ {2}# .*/, ''), output: output.join('\n') };
  });
}

/**
 * In the output shown, `…` stands for any text in a line, or alone for any lines. A clock time
 * stands for any time.
 */
function toPattern(output) {
  return output
    .replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
    .replace(/^…$/gm, '[^]+')
    .replaceAll('…', '.*')
    .replace(/^(?:[\d-]{10} )?\d\d:\d\d:\d\d/gm, '(?:[\\d-]{10} )?[\\d:+-]{8,}');
}

/** Creates a folder with the sample Events, and an environment with nothing but `aep` and Node. */
async function createWorkspace() {
  const home = await tempDir();
  onTestFinished(home.remove);
  await mkdir(home.file('bin'));
  await symlink(join(ROOT, 'apps/cli/bin/aep.js'), home.file('bin/aep'));
  await cp(join(ROOT, 'docs/examples/events.jsonl'), home.file('events.jsonl'));
  const PATH = [home.file('bin'), dirname(process.execPath), process.env.PATH].join(delimiter);
  return { folder: home.path, variables: [`HOME=${home.path}`, `PATH=${PATH}`] };
}

/** Creates a folder that is both a built clone, and a project that has installed this checkout. */
async function createProject() {
  const { folder } = await createWorkspace();
  await symlink(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  for (const file of ['events.jsonl', 'redact.mjs']) {
    for (const place of ['.', 'docs/examples']) {
      await cp(join(ROOT, 'docs/examples', file), join(folder, place, file));
    }
  }
  return folder;
}

/** Runs the steps in order. Servers take a free port, which replaces theirs in later steps. */
async function follow(steps, { folder, variables }) {
  const ports = new Map();
  const exports = [];
  let server;
  let fingerprint;
  const withPorts = (text) =>
    text
      .replace('FINGERPRINT', fingerprint)
      .replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => ports.get(port) ?? port);
  const run = (command) =>
    launch('env', {
      args: ['-i', ...variables, 'sh', '-c', [...exports, `exec ${command} 2>&1`].join('\n')],
      cwd: folder,
      input: '',
    });

  for (const { command, output } of steps) {
    if (command.startsWith('export ')) {
      exports.push(withPorts(command));
    } else if (command.endsWith(' &')) {
      const port = PORT.exec(command)?.[0];
      server = run(withPorts(command.slice(0, -2).replace(PORT, '0')));
      const { stop } = server;
      onTestFinished(() => stop());
      // Log lines are JSON, and the page leaves them out.
      const [greeting] = await server.output(/^[^{\n].*(?=\n)/m);
      ports.set(port, /127\.0\.0\.1:(\d+)/.exec(greeting)?.[1]);
      fingerprint = /weida:\/\/(\S+)@/.exec(greeting)?.[1];
      const [first, ...others] = withPorts(output).split('\n').map(toPattern);
      expect(greeting, command).toMatch(new RegExp(`^${first}$`));
      for (const line of others) await server.output(new RegExp(`^${line}$`, 'm'));
    } else if (/^kill (?:-9 )?\$!$/.test(command)) {
      const { stdout } = await server.stop(command.includes('-9') ? 'SIGKILL' : 'SIGTERM');
      expect(stdout, command).toContain(output);
    } else {
      const { code, stdout } = await run(withPorts(command)).exit;
      // On a slow machine, a client says that it's still connecting. An agent is told its scope.
      const printed = stdout.replace(/^(?:waiting for|Showing only) .*\n/gm, '').trimEnd();
      expect.soft(printed, command).toMatch(new RegExp(`^${toPattern(output)}$`));
      expect(code, command).toBe(0);
    }
  }
  return ports;
}

it.each(READERS)(
  'every line of the README works, and each search twice, if %s runs it',
  async (_who, marks) => {
    const [program, addToPath, ...steps] = findSteps(await readPage('README.md'));
    const start = { command: 'aep monitor --port 8787 &', output: 'monitor ready at …' };
    const searches = steps.filter(({ command }) => command.startsWith('aep tail '));
    steps.splice(steps.indexOf(searches[0]), 0, ...searches);
    const folder = await createProject();
    await follow([program, addToPath, start, ...steps], {
      folder,
      variables: [`HOME=${folder}`, `PATH=${SYSTEM_PATH}`, ...marks],
    });
  },
);

it("each of the README's blocks works on its own, if it's pasted at once", async () => {
  const page = await readPage('README.md');
  const addToPath = findSteps(page).find(({ command }) => command.startsWith('export PATH'));
  for (const block of codeBlocks(page, 'console')) {
    const steps = findSteps(
      `\`\`\`console\n${block}\`\`\``.replaceAll('9000', await reservePort()),
    );
    const folder = await createProject();
    // The last line only returns if the block has stopped all that it started.
    const script = [addToPath, ...steps].map(({ command }) => command).join('\n');
    const { code, stdout, stderr } = await launch('env', {
      args: [
        '-i',
        `HOME=${folder}`,
        `PATH=${SYSTEM_PATH}`,
        'sh',
        '-ec',
        `{ ${script}\nwait; } 2>&1`,
      ],
      cwd: folder,
    }).exit;

    expect(code, stdout + stderr).toBe(0);
    // A server and its client print in any order.
    for (const line of steps.flatMap(({ output }) => output.match(/.+/g) ?? [])) {
      expect(stdout).toMatch(new RegExp(`^${toPattern(line)}$`, 'm'));
    }
  }
});

it('the README shows the program that it runs', async () => {
  const programs = codeBlocks(await readPage('README.md'), 'js');
  expect(programs).toEqual([await readPage('docs/examples/redact.mjs')]);
});

it("the collector's README puts its stored and new Events on a page", async () => {
  const blocks = codeBlocks(await readPage('apps/collector/README.md'), 'sh');
  const [collector, monitor] = blocks.find((block) => block.includes('--upstream')).split('\n');
  const emit = 'aep emit --url http://127.0.0.1:8787';
  const steps = [
    { command: collector, output: 'collector ready at …' },
    { command: `${emit} events.jsonl`, output: '3 accepted' },
    { command: `${monitor} --local-read metadata &`, output: 'monitor ready at …' },
    { command: `${emit} --type progress.status --session later`, output: '1 accepted' },
  ];
  const ports = await follow(steps, await createWorkspace());

  async function listSessions() {
    const response = await fetch(`http://127.0.0.1:${ports.get('9000')}/api/sessions`);
    return (await response.json()).sessions.map(({ session }) => session).sort();
  }
  await expect.poll(listSessions).toEqual(['later', 's1']);
});

it.each([
  ['docs/kit/first-steps.md', ['server.mjs', 'agent.mjs', 'watch.mjs']],
  [
    'docs/kit/process-events.md',
    ['save-failures.mjs', 'worker.mjs', 'retry.mjs', 'usage.mjs', 'worker.py'],
  ],
  ['docs/kit/subscriptions.md', ['order.mjs', 'billing.mjs']],
])('the programs in %s print what the page shows', async (path, files) => {
  const page = await readPage(path);
  const programs = [...codeBlocks(page, 'js'), ...codeBlocks(page, 'python')];
  const workspace = await createWorkspace();
  await mkdir(join(workspace.folder, 'node_modules'));
  await symlink(join(ROOT, 'packages'), join(workspace.folder, 'node_modules/@aepkit'));
  for (const [index, file] of files.entries()) {
    await writeFile(join(workspace.folder, file), programs[index]);
  }

  const steps = findSteps(page).filter(({ command }) => hasPython || !command.startsWith('python'));
  expect(steps).not.toEqual([]);
  await follow(steps, workspace);
});

it("the tour's first lines provide aep and the sample Events", async () => {
  const [setup] = codeBlocks(await readPage('docs/kit/tour.md'), 'sh');
  const folder = await createProject();
  const { stdout } = await launch('sh', {
    // After the first release, they install from the registry, which a test must not do.
    args: ['-ec', `${setup.replace(/^npm install .*/m, '')}aep validate events.jsonl 2>&1`],
    cwd: folder,
    env: { PATH: SYSTEM_PATH, TMPDIR: folder },
  }).exit;
  expect(stdout).toContain('3 Events, 0 errors');
});

it.each(READERS)(
  'every command in the tour prints what the tour shows, if %s runs it',
  async (_who, marks, mayRun) => {
    const steps = findSteps(await readPage('docs/kit/tour.md')).filter(
      ({ command }) => hasQuic || !command.includes('weida://'),
    );
    expect(steps).not.toEqual([]);
    const { folder, variables } = await createWorkspace();
    await follow(steps.filter(mayRun), { folder, variables: [...variables, ...marks] });
  },
);

it('the Event that introduces the concepts is valid', async () => {
  const [event] = codeBlocks(await readPage('docs/kit/concepts.md'), 'json');
  const workspace = await createWorkspace();
  await writeFile(join(workspace.folder, 'one.jsonl'), `${JSON.stringify(JSON.parse(event))}\n`);
  await follow([{ command: 'aep validate one.jsonl', output: '1 Event, 0 errors, …' }], workspace);
});
