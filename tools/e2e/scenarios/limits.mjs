import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { write } from '../lib/files.mjs';
import { DETAILS, openSession } from '../lib/page.mjs';

/** A status line of the user, with quotes. It prints the figures as Claude Code passes them. */
const OWN_LINE = String.raw`perl -ne 'print "mine: 5h $1" if /five_hour":\{"used_percentage":(\d+)/; print " week $1" if /seven_day":\{"used_percentage":(\d+)/; print " context $1" if /"used_percentage":(\d+),"remaining/'`;

/**
 * How each agent shows its figures in the terminal. A status line is redrawn some time after the
 * answer, so `figures` must not match the context of 0% that it had before.
 */
const TERMINALS = {
  claude: {
    async prepare(t) {
      const file = join(t.home, '.claude/settings.json');
      const settings = JSON.parse(readFileSync(file, 'utf8'));
      const statusLine = { type: 'command', command: OWN_LINE };
      writeFileSync(file, JSON.stringify({ ...settings, statusLine }));
      await t.aep.run('agents', 'connect', 'claude-code', '--add-on', 'status-line');
    },
    figures: /mine: 5h (?<fiveHours>\d+) week (?<week>\d+) context (?<context>[1-9]\d*)/,
    reached: /hit your 5-hour limit · resets (\d+)(?::(\d\d))?([ap])m/,
  },
  codex: {
    prepare(t) {
      const file = join(t.home, '.codex/config.toml');
      const items = ['model-with-reasoning', 'context-used'];
      write(file, `tui.status_line = ${JSON.stringify(items)}\n${readFileSync(file, 'utf8')}`);
    },
    // With the key of another provider, its terminal has the reset time, but no percentages.
    figures: /Context (?<context>[1-9]\d*)% used/,
    reached: /hit your usage limit\. Try again at (?:.*? )?(\d+):(\d\d) ([AP])M/,
  },
};

async function readFigures(t) {
  const { agents, sessions } = await t.aep.call('GET /api/limits');
  const [fiveHours, week] = (agents[0]?.limits ?? []).map(({ usedPercent }) => usedPercent);
  return { fiveHours, week, context: sessions[0]?.contextPercent };
}

async function readScreen(t) {
  const { figures } = TERMINALS[t.agent.name];
  const { groups } = await t.terminal.read(figures);
  return Object.fromEntries(Object.entries(groups).map(([name, value]) => [name, Number(value)]));
}

/** Returns the reset time in the terminal, as the page writes it. */
async function readReset(t) {
  const { reached } = TERMINALS[t.agent.name];
  const [, hour, minute = '00', half] = await t.terminal.read(reached);
  const hours = (Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
  return `${String(hours).padStart(2, '0')}:${minute}`;
}

const LIMITS = 'role=region[name="Usage limits"]';

/** Usage limits and context. */
export const scenarios = [
  {
    name: 'limits-equal-the-terminal',
    agents: ['claude', 'codex'],
    hasSubscription: true,
    settings: { 'notify-on': ['limit'] },
    expects: 'Page and command show the figures of the terminal, and 80% and 100% notify once.',
    prepare: (t) => TERMINALS[t.agent.name].prepare(t),
    async run(t) {
      const usage = { input: 220_000, cached: 200_000 };
      await t.say('Read the shop', [{ text: 'Read.', usage, limits: { fiveHours: 57, week: 29 } }]);
      await t.idle('Read.');
      const shown = await readScreen(t);
      await t.expect('the figures of the terminal', () => readFigures(t), shown);
      await t.openPage();
      await t.shows('the limits', LIMITS, [/5h\s+57%\s+Week\s+29%/]);
      await t.notified('below 80%', []);

      await t.say('Test it', [{ text: 'Tested.', usage, limits: { fiveHours: 82 } }]);
      await t.idle('Tested.');
      const nearly = { reason: 'limit', text: /82% of its 5h limit/ };
      await t.notified('at 82%', [nearly]);

      await t.say('Ship it', [{ limits: { fiveHours: 100 } }]);
      const reset = await readReset(t);
      await t.expect('the outcome', () => t.aep.sessions(), [{ outcome: 'limited' }]);
      await t.notified('at 100%', [
        nearly,
        { reason: 'limit', text: new RegExp(`100%.*${reset}`) },
      ]);
      await t.shows('the full limit', LIMITS, [new RegExp(`resets .*${reset}\\s+5h\\s+100%`)]);
      const { stdout } = await t.aep.run('status');
      t.expectNow('aep status', stdout, new RegExp(` 100%, resets .*${reset}`));

      await openSession(t);
      await t.shows('the context', DETAILS, [new RegExp(`Context\\s+${shown.context}%`)]);
    },
  },
];
