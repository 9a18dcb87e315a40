// A day with the packed command, on any system. It runs in a folder in which `@aepkit/cli` is
// installed, and exits with 0 if all went well. `--no-copy` leaves out the installed copy of the
// program, whose 4000 files take Wine very long.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const MAX_WAIT_MS = 120_000;
const copies = !process.argv.includes('--no-copy');
const isWindows = process.platform === 'win32';

const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'aep-')));
const home = join(root, "Zoë O'Neil (2)");
const project = join(home, 'shop');
const data = join(root, 'my data');
const settings = join(home, '.claude', 'settings.json');
const installFolder = join(home, '.local', 'lib', 'aepkit');
const SETTINGS = '{\r\n  "model": "x"\r\n}\r\n';

// As in a new terminal, but no Node is on the search path.
const env = {
  HOME: home,
  USERPROFILE: home,
  LOCALAPPDATA: join(home, 'AppData', 'Local'),
  APPDATA: join(home, 'AppData', 'Roaming'),
  PATH: isWindows ? join(process.env.SystemRoot, 'System32') : '/usr/bin:/bin',
  TMPDIR: process.env.TMPDIR,
  AEP_HOOK_TIMEOUT_MS: '60000',
  NODE_OPTIONS: process.env.NODE_OPTIONS,
};
/** Only commands get the settings. Hooks have to find the monitor without them. */
const ownEnv = { ...env, AEP_CONFIG: join(root, 'config.toml') };
const program = [process.execPath, resolve('node_modules/@aepkit/cli/bin/aep.js')];
const runs = [];

function start(file, args, { input = '', ...options }) {
  const child = spawn(file, args, { cwd: project, ...options });
  const run = { child, stdout: '', stderr: '' };
  runs.push(run);
  for (const stream of ['stdout', 'stderr']) {
    child[stream].setEncoding('utf8').on('data', (text) => {
      run[stream] += text;
    });
  }
  child.stdin.end(input);
  run.ended = once(child, 'close').then(([code]) => ({ ...run, code }));
  return run;
}

function startAep(...args) {
  return start(program[0], [program[1], ...args], { env: ownEnv });
}

/** Runs a command that has to succeed. */
async function aep(...args) {
  const { code, stdout, stderr } = await startAep(...args).ended;
  assert.equal(code, 0, `aep ${args.join(' ')}:\n${stdout}${stderr}`);
  assert.doesNotMatch(stderr, /DeprecationWarning/);
  return stdout;
}

/** Runs an installed hook in the shell of the system, as Claude Code would. */
function startHook(name, call) {
  const { command } = JSON.parse(fs.readFileSync(settings, 'utf8')).hooks[name][0].hooks[0];
  const input = JSON.stringify({ hook_event_name: name, ...call });
  return start(command, [], { env, input, shell: true });
}

function ask(session) {
  const call = { session_id: session, tool_name: 'Bash', tool_input: { command: 'make' } };
  return startHook('PermissionRequest', { ...call, cwd: project });
}

async function until(what, find) {
  const end = Date.now() + MAX_WAIT_MS;
  for (;;) {
    const found = await find();
    if (found) return found;
    assert.ok(Date.now() < end, `gave up waiting for ${what}`);
    await sleep(50);
  }
}

async function findRequest(session) {
  const lines = (await aep('inbox', '--json')).split('\n');
  const line = lines.find((each) => each.includes(`"${session}"`));
  return line && JSON.parse(line);
}

async function installWhileOpen() {
  const reader = fs.openSync(settings, 'r');
  let hasEnded = false;
  const installing = aep('agents', 'connect', 'claude-code').finally(() => {
    hasEnded = true;
  });
  const hasDraft = () => fs.readdirSync(dirname(settings)).some((name) => name.endsWith('.tmp'));
  const closing = until('a draft', () => hasEnded || hasDraft())
    // The command has to meet the open file, and tries for two seconds.
    .then(() => sleep(200))
    .finally(() => fs.closeSync(reader));
  await Promise.all([installing, closing]);
  assert.doesNotMatch(fs.readFileSync(settings, 'utf8'), /[^\r]\n/);
}

async function passCall() {
  // Editors write the drive letter in lower case.
  const cwd = data.replace(/^[A-Z]:/, (drive) => drive.toLowerCase());
  const call = { session_id: 'first', cwd };
  const { code, stdout } = await startHook('SessionStart', call).ended;
  assert.deepEqual([code, stdout], [0, '']);
  assert.match(await aep('sessions', '--json', '--folder', data), /"first"/);
}

async function answerPrompt() {
  const hook = ask('asks');
  const { id } = await until('the request', () => findRequest('asks'));
  await aep('inbox', 'answer', id, '--option', 'allow');
  const { code, stdout } = await hook.ended;
  assert.deepEqual([code, JSON.parse(stdout).hookSpecificOutput.decision.behavior], [0, 'allow']);
}

async function abandonPrompt() {
  const hook = ask('abandons');
  await until('the request', () => findRequest('abandons'));
  hook.child.kill('SIGKILL');
  // The hook command has the output of its shell open until it ends.
  await until('the end of the hook', () => hook.child.stdout.readableEnded);
  assert.equal(hook.stdout, '');
}

async function stopInOrder(monitor) {
  await aep('monitor', 'stop');
  assert.equal((await monitor.ended).code, 0);
  assert.ok(!fs.existsSync(join(data, 'owner-token')));
}

async function startByHook() {
  fs.renameSync('node_modules', 'gone');
  program[1] = join(installFolder, 'aep.mjs');
  await startHook('SessionStart', { session_id: 'waited' }).ended;
  await until('a monitor', () => fs.existsSync(join(data, 'owner-token')));
  await until('the session', async () => (await aep('sessions', '--json')).includes('"waited"'));
}

async function uninstall() {
  await aep('uninstall', '--yes', '--delete-data');
  assert.equal(fs.readFileSync(settings, 'utf8'), SETTINGS);
  for (const folder of [installFolder, data].filter(fs.existsSync)) {
    assert.fail(`${folder} is left, with ${fs.readdirSync(folder, { recursive: true })}`);
  }
}

async function step(title, work) {
  console.log(title);
  await work();
}

for (const folder of [project, dirname(settings)]) fs.mkdirSync(folder, { recursive: true });
fs.writeFileSync(settings, SETTINGS);
const config = `port = 0\ndata = ${JSON.stringify(data)}\ncapture = "full"\nautostart = ${copies}\n`;
fs.writeFileSync(ownEnv.AEP_CONFIG, config);
try {
  await step('install hooks into a file with CRLF that a program has open', installWhileOpen);
  const monitor = startAep('monitor');
  await until('the monitor', () => {
    assert.equal(monitor.child.exitCode, null, 'the monitor has ended');
    return monitor.stderr.includes('ready at');
  });
  await step('pass a call, and find its session by its folder', passCall);
  await step('answer a permission prompt, on another port', answerPrompt);
  await step('end a waiting hook with its parent', abandonPrompt);
  await step('stop the monitor in order', () => stopInOrder(monitor));
  program[0] = join(installFolder, isWindows ? 'node.exe' : 'node');
  if (copies) await step('let a hook start the copy, after the package is gone', startByHook);
  await step('uninstall with the installed Node', uninstall);
  console.log('done');
} catch (error) {
  console.error(runs.map(({ stderr }) => stderr).join(''));
  throw error;
} finally {
  if (fs.existsSync(program[0])) await startAep('monitor', 'stop').ended;
  for (const { child } of runs) child.kill('SIGKILL');
  fs.rmSync(root, { recursive: true, force: true, maxRetries: 10 });
}
