// A case is one scenario with one agent. Its name is `agent/scenario`.
//
// A scenario has a `name`, the `agents` that it runs on, a sentence that says what it `expects`,
// and `run(t)`. These members are optional:
// - `prepare(t)` runs before the agent starts.
// - `settings` go into the monitor's settings file. It can be a function of `t`.
// - `otherAgent` is a second agent, which is installed and connected too.
// - `withoutHooks` leaves the agent unconnected, to check an import.
// - `withoutTerminal` starts no agent. Run one prompt with `t.runOnce`.
// - `isTrusted` lets the agent edit files and run commands without asking.
// - `hasSubscription` gives Claude Code a token in place of an API key, so that it has limits.
// - `isSmall` makes the terminal 80 × 24 instead of 120 × 60.
// - `terminal` runs the agent in `zellij` or `kitty`, or skips the case if that's missing.
// - `mode` is the permission mode of Claude Code.
// - `answersFromElsewhere` installs the hooks so that aepkit can answer. Codex needs that.
import { readdirSync, readFileSync } from 'node:fs';

import { AGENTS } from './agents/index.mjs';

const SCENARIOS = new URL('../scenarios/', import.meta.url);

/**
 * Returns all cases as `{ name, subject, agent, scenario, isCore, knownFailure }`. `subject` is the
 * name of the file, and `knownFailure` is the reason from the list, if the case is on it.
 */
export async function loadCases() {
  const files = readdirSync(SCENARIOS).filter((file) => file.endsWith('.mjs'));
  const cases = (await Promise.all(files.map(loadFile))).flat();
  const byName = new Map();
  for (const each of cases) {
    if (byName.has(each.name)) throw new Error(`two cases have the name ${each.name}`);
    byName.set(each.name, each);
  }

  for (const [each] of readList('core.txt', byName)) each.isCore = true;
  for (const [each, reason] of readList('known-failures.txt', byName)) {
    if (reason === '') throw new Error(`known-failures.txt gives no reason for ${each.name}`);
    each.knownFailure = reason;
  }
  return cases;
}

/** Yields the case that each line of a list starts with, and the rest of that line. */
function* readList(file, byName) {
  for (const line of readFileSync(new URL(`../${file}`, import.meta.url), 'utf8').split('\n')) {
    if (line.trim() === '' || line.startsWith('#')) continue;
    const [name, ...rest] = line.trim().split(/\s+/);
    if (!byName.has(name)) throw new Error(`${file} names the unknown case ${name}`);
    yield [byName.get(name), rest.join(' ')];
  }
}

async function loadFile(file) {
  const { scenarios } = await import(new URL(file, SCENARIOS).href);
  if (!Array.isArray(scenarios)) throw new Error(`${file} must export the list \`scenarios\``);
  const subject = file.replace('.mjs', '');
  return scenarios.flatMap((scenario) =>
    scenario.agents.map((key) => {
      const agent = AGENTS.find(({ name }) => name === key);
      if (agent === undefined) throw new Error(`${scenario.name} names the unknown agent ${key}`);
      return { name: `${key}/${scenario.name}`, subject, agent, scenario };
    }),
  );
}

/** Returns the cases that have one of these names. Without a name, returns the core, or `all`. */
export function selectCases(cases, names, { all }) {
  if (names.length === 0) return all ? cases : cases.filter(({ isCore }) => isCore);

  const isNamed = ({ name, subject, agent, scenario }, wanted) =>
    [name, agent.name, scenario.name, subject, `${agent.name}/${subject}`].includes(wanted);
  const unknown = names.find((wanted) => !cases.some((each) => isNamed(each, wanted)));
  if (unknown !== undefined) throw new Error(`no case has the name ${unknown}. Try --list`);
  return cases.filter((each) => names.some((name) => isNamed(each, name)));
}
