import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { ADAPTERS } from '@aepkit/adapters';
import { formatMarkdown } from '@aepkit/testkit/markdown';
import { expect, it } from 'vitest';

import { describeLimits, findAbilities, type Subject } from '../src/index.js';
import { agents, liveEvents, pastEvents, type RecordedAgent } from './recorded.js';

const COLUMNS: Readonly<Record<Subject, string>> = {
  turns: 'Turns',
  calls: 'Tool calls',
  outcomes: 'Outcomes',
  subagents: 'Subagents',
  tokens: 'Tokens',
  permissions: 'Requests',
  answers: 'Answers',
  past: 'Import',
};
const SIGNALS = { status: 'Status file', transcript: 'Transcript', commands: 'Commands' } as const;
/** Columns of what an agent accepts. */
const ACTIONS: Readonly<Record<string, (agent: RecordedAgent) => string>> = {
  Stop: describeStop,
  Pause: (agent) => (findAbilities(agent).pauses ? 'yes' : 'no'),
  Reply: describeReply,
};
const SUBJECTS = Object.keys(COLUMNS) as Subject[];

it.for(agents)(
  'the recordings of $name show all that it declares, and nothing that it calls missing',
  async (agent) => {
    const live = liveEvents(agent);
    const past = await pastEvents(agent);
    const both = [...live, ...past];
    const seen: Record<Subject, boolean> = {
      turns: live.some(({ type }) => type === 'run.finished'),
      calls: live.some(({ type }) => type === 'tool.requested'),
      outcomes: (agent.coverage.partly.outcomes === undefined ? live : both).some(
        ({ type, data }) => type === 'tool.failed' || data?.status === 'error',
      ),
      subagents: both.some(({ data }) => data?.subagent !== undefined),
      tokens: both.some(({ type }) => type.endsWith('.run.usage')),
      permissions: live.some(({ data }) => data?.kind === 'permission'),
      answers: agent.lines.some(
        ({ payload }) => agent.adapter.terminalPrompt(payload) !== undefined,
      ),
      past: past.some(({ type }) => type === 'run.finished'),
    };
    expect(SUBJECTS.filter((subject) => !seen[subject]).sort()).toEqual(
      Object.keys(agent.coverage.missing).sort(),
    );
  },
);

const annex = ['taxonomy', 'annex']
  .map((name) =>
    readFileSync(new URL(`../../../../spec/aep-0002-${name}.md`, import.meta.url), 'utf8'),
  )
  .join('\n');

it.for(agents.filter(({ name }) => new RegExp(`(?:token|A\\.\\d+ +\\|) \`${name}\``).test(annex)))(
  'the deviations of $name from Annex A are documented [T-187]',
  ({ hookSettings: { title } }) => {
    const file = new URL('../../adapters/docs/deviations.md', import.meta.url);
    expect(readFileSync(file, 'utf8').match(/(?<=^## ).*/gm)).toContain(title);
  },
);

it('the compatibility page says what the adapters declare', async () => {
  const parts: Readonly<Record<string, string>> = {
    agents: table(Object.values(COLUMNS), agents.map(summary)),
    steering: table(Object.keys(ACTIONS), agents.map(actions)),
    signals: agents.filter(hasSignals).map(signals).join('\n'),
    'foreign hooks': ADAPTERS.flatMap(foreignHooks).join('\n'),
    'each agent': agents.map(section).join('\n'),
  };
  const file = fileURLToPath(new URL('../../../../docs/monitor/compatibility.md', import.meta.url));
  let page = readFileSync(file, 'utf8');
  for (const [name, text] of Object.entries(parts)) {
    const part = new RegExp(`(?<=<!-- generated: ${name} -->)[^]*?(?=<!-- end -->)`);
    expect(page).toMatch(part);
    page = page.replace(part, () => `\n\n${text}\n\n`);
  }
  await expect(await formatMarkdown(page)).toMatchFileSnapshot(file);
});

function table(columns: readonly string[], rows: readonly string[]): string {
  const head = ['Agent', ...columns];
  return [row(head), row(head.map(() => '---')), ...rows].join('\n');
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

function summary({
  hookSettings: { title },
  coverage: { missing, partly },
}: RecordedAgent): string {
  const link = `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;
  return row([
    link,
    ...SUBJECTS.map((subject) => {
      if (subject in missing) return 'no';
      return subject in partly ? 'partly' : 'yes';
    }),
  ]);
}

function foreignHooks({ name, runsHooksOf }: (typeof ADAPTERS)[number]): string[] {
  const findTitle = (agent: string) =>
    agents.find((each) => each.name === agent)?.hookSettings.title;
  if (runsHooksOf === undefined) return [];
  return [`- ${findTitle(name)} can run the hooks of ${runsHooksOf.map(findTitle).join(' and ')}.`];
}

function actions(agent: RecordedAgent): string {
  return row([agent.hookSettings.title, ...Object.values(ACTIONS).map((cell) => cell(agent))]);
}

function describeStop({ steering = {} }: RecordedAgent): string {
  const { plugin, server, stopKeys, pausePoints = {} } = steering;
  if (plugin === true) return 'immediately';
  const later = Object.values(pausePoints).some(({ stop }) => stop)
    ? 'after the running call'
    : 'no';
  const places = [server && 'with its shared server', stopKeys && 'in a pane'].filter(Boolean);
  return places.length === 0 ? later : `immediately ${places.join(' or ')}, otherwise ${later}`;
}

function describeReply({ replies = {} }: RecordedAgent): string {
  if (replies.plugin === true || replies.command !== undefined) return 'yes';
  return replies.terminal === undefined ? 'no' : 'in a pane';
}

function hasSignals({ coverage }: RecordedAgent): boolean {
  return Object.keys(SIGNALS).some((name) => name in (coverage.signals ?? {}));
}

function signals({ hookSettings: { title }, coverage }: RecordedAgent): string {
  const names = Object.keys(SIGNALS) as (keyof typeof SIGNALS)[];
  const items = names.flatMap((name) => {
    const shown = coverage.signals?.[name];
    return shown === undefined ? [] : [`  - ${SIGNALS[name]}: ${shown}`];
  });
  return [`- ${title}`, ...items].join('\n');
}

function section({ hookSettings, coverage }: RecordedAgent): string {
  const { title, file, projectFile = file, folderVariable } = hookSettings;
  const places = [
    `\`~/${file}\``,
    folderVariable === undefined ? '' : ` (or under \`${folderVariable}\`)`,
    hookSettings.isUserOnly === true ? '' : `, or a project's \`${projectFile}\``,
  ];
  return `### ${title}

Tested with ${coverage.recordedVersion}. Uses ${places.join('')}.

${describeLimits(coverage)
  .map((limit) => `- ${limit}\n`)
  .join('')}`;
}
