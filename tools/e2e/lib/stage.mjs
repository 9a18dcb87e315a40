// The stage of a scenario: a new HOME with a model, a monitor, and an agent in a terminal.
//
// Two kinds of waiting must not be mixed up:
// - `terminal.waitFor` and `until` wait for the agent. If that fails, the scenario is BROKEN.
// - `agree`, `keeps` and `expect` make demands on aepkit. If one is not met, the scenario FAILS.
//   It continues nevertheless, so that one run shows all faults and checks the whole oracle.
import { execFile } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { createAepkit } from './aepkit.mjs';
import { readFacts } from './facts.mjs';
import { write } from './files.mjs';
import { createHome, removeHome } from './homes.mjs';
import { describeDifference, matches } from './match.mjs';
import { startModel } from './model.mjs';
import { openWindow } from './page.mjs';
import { openTerminal } from './terminal.mjs';
import { createTrace } from './trace.mjs';
import { addHook } from './user-hooks.mjs';
import { AGENT_PATIENCE_MS, PATIENCE_MS, poll, until } from './wait.mjs';

/** Patience with a known failure, which would otherwise use all of it in every run. */
const SHORT_PATIENCE_MS = 3000;
/** How long a state has to last to count as kept. */
const KEEP_MS = 3000;

/** A command that runs until the scenario ends it, or removes its folder. */
const SLOW_SCRIPT = `touch "$0.started"
while [ -e "$0" ] && [ ! -e "$0.finish" ]; do sleep 0.3; done`;

/** Creates the stage. Nothing runs before `open`. `close` ends and removes everything. */
export function createStage({ agent, scenario, path, isTraced, isKnownToFail }) {
  const home = createHome();
  const project = join(home, 'shop');
  const temporary = join(home, 'tmp');
  const env = {
    HOME: home,
    TMPDIR: temporary,
    XDG_RUNTIME_DIR: temporary,
    // A scenario can put stand-ins into `bin`.
    PATH: `${join(home, 'bin')}:${path}`,
    USER: 'dev',
    SHELL: '/bin/bash',
    TERM: 'xterm-256color',
    LANG: 'C.UTF-8',
  };
  const trace = createTrace(home, isTraced);
  const { log } = trace;
  const aep = createAepkit({ env, cwd: project, log });
  const patienceMs = isKnownToFail ? SHORT_PATIENCE_MS : PATIENCE_MS;
  const notifications = join(home, 'notifications.jsonl');
  const closers = [];
  let terminals = 0;
  let agentEnv;

  /** Notes whether a demand is met. A known failure ends at its first fault. */
  function note(when, expected, seen) {
    if (matches(seen, expected)) {
      log(`ok ${when}`);
      return true;
    }
    const fault = `${when}: ${describeDifference(seen, expected)}`;
    log(`FAULT ${fault}`);
    if (isKnownToFail) throw new Error(fault);
    t.faults.push(fault);
    return false;
  }

  /** aepkit runs nothing from `node_modules/.bin`, so it gets the agent as an installer puts it. */
  function addAgentCommand({ command }) {
    const [program] = command({});
    const file = join(home, 'bin', program);
    const real = path.split(':').find((folder) => existsSync(join(folder, program)));
    write(file, `#!/bin/sh\nexec '${join(real, program)}' "$@"\n`);
    chmodSync(file, 0o755);
  }

  async function installHooks({ aepName, flagsForAnswers }) {
    const flags = scenario.answersFromElsewhere ? flagsForAnswers : [];
    const { code, stderr } = await aep.run('agents', 'connect', aepName, ...flags);
    if (code !== 0) throw new Error(`aep agents connect: ${stderr}`);
  }

  /** Installs and connects a second agent, and takes it through its first start. */
  async function addOtherAgent(other) {
    addAgentCommand(other);
    Object.assign(agentEnv, await other.configure({ home, project, modelUrl: t.model.url }));
    await installHooks(other);
    const place = { cwd: project, env: agentEnv, socket: join(home, 'tmux-other'), log };
    const terminal = await openTerminal({ command: other.command({}), ...place });
    await other.greet?.(terminal);
    await terminal.waitFor(other.screen.ready);
    await terminal.hangUp();
  }

  const t = {
    agent,
    home,
    aep,
    trace,
    faults: [],
    model: undefined,
    terminal: undefined,
    page: undefined,

    async open() {
      mkdirSync(temporary, { mode: 0o700 });
      for (const name of ['build.sh', 'deploy.sh']) write(join(project, name), SLOW_SCRIPT);
      addAgentCommand(agent);
      t.model = await startModel();
      const { isTrusted, hasSubscription } = scenario;
      const ownEnv = await agent.configure({
        home,
        project,
        modelUrl: t.model.url,
        isTrusted,
        hasSubscription,
      });
      agentEnv = { ...env, ...ownEnv };
      writeFileSync(notifications, '');
      const { settings } = scenario;
      aep.configure({
        'notify-command': ['sh', '-c', 'cat >> "$0"', notifications],
        ...(typeof settings === 'function' ? await settings(t) : settings),
      });
      await aep.start();
      if (!scenario.withoutHooks) await installHooks(agent);
      if (scenario.otherAgent) await addOtherAgent(scenario.otherAgent);
      trace.start(agent);
      await scenario.prepare?.(t);
      if (!scenario.withoutTerminal) await t.startAgent({ mode: scenario.mode, isTrusted });
    },

    async close() {
      trace.stop();
      await t.page?.close();
      for (const close of closers) await close();
      await removeHome(home);
      t.model?.close();
    },

    /** Calls `close` at the end of the case. */
    onClose: (close) => closers.push(close),

    variable: (name) => env[name],

    /** Sets a variable for later commands and agents. A monitor that runs does not get it. */
    setVariable(name, value) {
      env[name] = value;
      agentEnv[name] = value;
    },

    // The project folder.

    path: (name) => join(project, name),
    exists: (name) => existsSync(t.path(name)),
    write: (name, text = '') => write(t.path(name), text),
    addHook: (event, command) => addHook(agent, home, event, command),
    /** Waits until `sh build.sh` or `sh deploy.sh` runs. */
    started: (script) => until(`${script} runs`, () => t.exists(`${script}.started`)),
    finish: (script) => t.write(`${script}.finish`),

    // The terminal.

    async startAgent({ cwd = project, ready = agent.screen.ready, ...options } = {}) {
      const command = agent.command(options);
      const socket = join(home, `tmux${terminals++}`);
      const { terminal: host, isSmall } = scenario;
      t.terminal = await openTerminal({ command, cwd, env: agentEnv, socket, log, host, isSmall });
      trace.follow(t.terminal.pid);
      if (terminals === 1) await agent.greet?.(t.terminal);
      await t.terminal.waitFor(ready);
    },

    /** Runs `aep` in a new terminal, which becomes `t.terminal`. */
    async runAep(...words) {
      const socket = join(home, `tmux${terminals++}`);
      const command = aep.command(...words);
      t.terminal = await openTerminal({ command, cwd: project, env: agentEnv, socket, log });
    },

    /** Runs the agent for one prompt, without a terminal, until it exits. */
    async runOnce(text, steps, [program, ...words] = agent.oneShot) {
      t.model.script(text, steps);
      const options = { cwd: project, env: agentEnv, timeout: AGENT_PATIENCE_MS };
      const run = promisify(execFile)(program, [...words, text], options);
      run.child.stdin.end();
      await run;
    },

    /** Sends a prompt or a command. `steps` is the script of the model for it. */
    async say(text, steps) {
      if (steps) t.model.script(text, steps);
      await t.terminal.type(text);
      await t.terminal.press('Enter');
    },

    /** Waits until the terminal shows `text`, and the agent waits for a prompt. */
    async idle(text) {
      await t.terminal.waitFor(text);
      await t.terminal.waitForNo(agent.screen.busy);
      log('terminal is idle');
    },

    async dialog(text = agent.screen.asks) {
      await t.terminal.waitFor(text);
      log('terminal asks');
    },

    /** Presses a key in the dialog that shows `text`, until that is gone. */
    choose: (key, text = agent.screen.asks) =>
      t.terminal.pressUntil(key, async () => !(await t.terminal.has(text))),

    yes: (text) => t.choose(agent.keys.yes(), text),
    async no(text) {
      await t.choose(await agent.keys.no(t.terminal), text);
      if (text === undefined) await agent.keys.confirmNo?.(t.terminal);
    },

    /** Interrupts the turn, as a person does with Esc. */
    async escape() {
      await agent.keys.interrupt(t.terminal);
      await t.terminal.waitForNo(agent.screen.busy);
      log('terminal is idle');
    },

    // The page and the notifications.

    /**
     * Opens the page at the address that `aep access pair` prints. Returns a Playwright page. It
     * needs a session, which Codex only reports with its first prompt.
     */
    async openPage(options) {
      // Without a session, the page could go to the first run and stay there.
      const hasSession = async () => (await aep.sessions()).length > 0;
      if (!(await poll(hasSession, patienceMs))) throw new Error('expected a session, saw none');
      return t.openFirstRun(options);
    },

    /** Like `openPage`, but doesn't wait for a session. */
    async openFirstRun(options) {
      t.page = await openWindow(options);
      const { code, stdout, stderr } = await aep.run('access', 'pair');
      if (code !== 0) throw new Error(`aep access pair: ${stderr}`);
      await t.page.goto(stdout.trim());
      return t.page;
    },

    /** Returns all notifications so far, as `notify-command` gets them. */
    notifications() {
      // The last part is empty, or still being written.
      const lines = readFileSync(notifications, 'utf8').split('\n').slice(0, -1);
      return lines.map((line) => JSON.parse(line));
    },

    // Demands on aepkit. Each returns whether it was met.

    /** Soon, `look` returns `expected`: a value, a pattern, `oneOf`, or a list or record. */
    async expect(when, look, expected) {
      let seen;
      await poll(async () => {
        seen = await look();
        return matches(seen, expected);
      }, patienceMs);
      return note(when, expected, seen);
    },

    /** A demand on something that happens only once. */
    expectNow: (when, seen, expected) => note(when, expected, seen),

    /** Soon, aepkit says this about the session. facts.mjs lists what can be demanded. */
    agree: (when, expected, session) => t.expect(when, () => readFacts(aep, session), expected),

    /** As `agree`, and it stays so for a while. */
    async keeps(when, expected) {
      if (!(await t.agree(when, expected))) return false;
      let seen;
      await poll(async () => {
        seen = await readFacts(aep);
        return !matches(seen, expected);
      }, KEEP_MS);
      return note(`${when}, a moment later`, expected, seen);
    },

    /** Soon, the elements of the open page that match `selector` have this list of texts. */
    shows: (when, selector, texts) =>
      t.expect(`the page, ${when}`, () => t.page.locator(selector).allInnerTexts(), texts),

    /** Soon, this is the list of all notifications, such as `[{ reason: 'asks-you' }]`. */
    notified: (when, expected) => t.expect(`notifications ${when}`, t.notifications, expected),

    /** Soon, the search has exactly one result for a word. */
    finds(text) {
      const count = async () => (await aep.call('GET /api/search', { text })).total.hits;
      return t.expect(`results of the search for ${text}`, count, 1);
    },

    /** Returns the Event in `aep inbox` that mentions `text`. Without one, the scenario ends. */
    async request(text = '') {
      const mentions = (request) => JSON.stringify(request).includes(text);
      // The command is costly, so wait for the API first.
      await poll(
        async () => (await aep.call('GET /api/requests')).requests.some(mentions),
        patienceMs,
      );
      const found = (await aep.inbox()).find(mentions);
      if (!found) throw new Error(`expected a request in aep inbox ${text}, saw none`);
      return found;
    },

    /** Answers a request from elsewhere. aepkit has to accept that. */
    respond: async (request, ...flags) =>
      note('aep inbox answer', 'accepted', await aep.respond(request, ...flags)),

    /** Soon after an answer from elsewhere, the terminal shows `text`. */
    goesOn: (when, text) => t.expect(when, () => t.terminal.has(text), true),

    sessionId: async () => (await aep.sessions())[0].session,
  };
  return t;
}
