import { readFileSync } from 'node:fs';

import { ADAPTERS } from '@aepkit/adapters';
import { formatMarkdown } from '@aepkit/testkit/markdown';
import { expect, it } from 'vitest';

import { describeLimits, findAbilities, type Subject } from '../src/index.js';
import { agents, liveEvents, pastEvents, type RecordedAgent } from './recorded.js';

const pageOf = (agent: string): string =>
  readFileSync(new URL(`../../adapters/docs/${agent}.md`, import.meta.url), 'utf8');

const COLUMNS: Readonly<Record<Subject, string>> = {
  turns: 'Turns',
  calls: 'Calls',
  outcomes: 'Outcomes',
  subagents: 'Subagents',
  tokens: 'Tokens',
  permissions: 'Permission prompts',
  answers: 'Answers',
  past: 'Past',
};
const SIGNALS = { status: 'Status file', transcript: 'Transcript', commands: 'Commands' } as const;
/** Columns of what an agent accepts. */
const ACTIONS: Readonly<Record<string, (agent: RecordedAgent) => string>> = {
  Stop: describeStop,
  'Pause and resume': (agent) => (findAbilities(agent).pauses ? 'before its next call' : 'no'),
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
      answers: agent.lines.some(({ payload }) => agent.adapter.question(payload) !== undefined),
      past: past.some(({ type }) => type === 'run.finished'),
    };
    expect(SUBJECTS.filter((subject) => !seen[subject]).sort()).toEqual(
      Object.keys(agent.coverage.missing).sort(),
    );
  },
);

it.for(agents.filter(({ lines }) => lines[0]?.scenario !== undefined))(
  'the page of $name has the limits that it declares',
  ({ name, coverage }) => {
    for (const limit of describeLimits(coverage)) {
      expect(pageOf(name).replace(/\s+/g, ' ')).toContain(limit);
    }
  },
);

const annex = ['taxonomy', 'annex']
  .map((name) =>
    readFileSync(new URL(`../../../../spec/aep-0002-${name}.md`, import.meta.url), 'utf8'),
  )
  .join('\n');

it.for(agents.filter(({ name }) => new RegExp(`(?:token|A\\.\\d+ +\\|) \`${name}\``).test(annex)))(
  'the page of $name lists its deviations from Annex A [T-187]',
  ({ name }) => {
    expect(pageOf(name)).toMatch(/^## Deviations from Annex A$/m);
  },
);

it('docs/agents.md says what the adapters declare', async () => {
  const page = `# What aepkit sees of each agent

<!-- Generated from the adapters. To renew it, run: npx vitest run --project agents coverage -u -->

${row(['Agent', ...Object.values(COLUMNS)])}
${row(['---', ...SUBJECTS.map(() => '---')])}
${agents.map(summary).join('\n')}

- **Turns** are your prompts, and **calls** the uses of tools. **Outcomes** say whether a call has failed.
- **Subagents** are agents that the agent starts.
- **Permission prompts** show as "Needs you". With **answers**, you can allow or deny them on the page and in \`aep inbox\`.
- The **past** is the sessions from before you connected the agent. Read them with \`aep history import --from all\`.
- An **untried** adapter follows the documents of its agent. We could not run that agent, because it needs an account. Please tell us what you see.

Is your agent missing? [Let your own program report](own-agent.md), or [write an adapter](../CONTRIBUTING.md#a-new-adapter).

## What you can do from aepkit

${row(['Agent', ...Object.keys(ACTIONS)])}
${row(['---', ...Object.keys(ACTIONS).map(() => '---')])}
${agents.map(actions).join('\n')}

[Stop, pause, and guardrails](steering.md) and [replies](replies.md) explain these. Guardrails need an agent that can pause.

## Agents that run the hooks of others

${ADAPTERS.flatMap(foreignHooks).join('\n')}

aepkit recognises these calls by their content, and stores each once, under the agent that made it. So the sessions of such an agent can appear although you have connected only the other one. Connect it, too, to get all of its hooks.

aepkit drops the calls of Droid and Grok Build, which have no adapter. A hook that aepkit does not know never opens a session.

## How the state stays true

Agents call no hook for a crash, and some call none for Esc or for an answer in the terminal. So twice a second, the collector also looks at these signals:

${row(['Agent', 'Process', ...Object.values(SIGNALS)])}
${row(['---', '---', ...Object.values(SIGNALS).map(() => '---')])}
${agents.map(signals).join('\n')}

- If the agent's process vanishes during a turn, the turn shows as **crashed** and you get a
  notification. Esc shows as **stopped**, and so does a closed window if the agent reports its exit,
  as Claude Code and OpenCode 1 do. With Kilo, Kimi Code, or Codex without its shared server,
  closing the window during a turn looks like a crash.
- The reason you type for a denial in the terminal is kept for Claude Code, Kilo and Kimi Code. It's
  also read for OpenCode and Copilot CLI, where we haven't tried it.
- Only hooks are a promised interface. If a signal is missing or strange, aepkit believes the hooks. A turn that you interrupt may then seem to work until the next prompt.
- Signals need a collector on the same machine, and outside of the agent's container. It must [know the folder of the account](search-and-usage.md#several-accounts).
- The status file and the commands need the process. On Linux, \`/proc\` shows it. On macOS, \`ps\` shows the process but not its commands. We have not tried that on a Mac. On Windows, only transcripts are read.
- The process was tried with the real Claude Code, Codex, OpenCode, Kilo and Kimi Code. For the other agents, it was tried with a stand-in.
- \`aep doctor\` says which signals have worked in the latest session.

## Where the page differs from the terminal

We have used Claude Code, Codex and both versions of OpenCode beside the page. These differences remain, besides those in the section of each agent:

- **Resumed sessions** of Codex and OpenCode show as ended until their first prompt. Before that, Codex calls no hook and writes no line, and OpenCode tells its plugins nothing.
- **Another model** shows with the next answer in Claude Code and OpenCode, not when you choose it.
- **Commands in the background** of Codex say "no end reported" while they run, and keep saying so if you start another turn before they end. Those of Claude Code and OpenCode 2 count as done once they are in the background.
- **Subagents in the background** keep the session at "Working". If you send a prompt meanwhile, their running call says "no end reported" until it ends. OpenCode 2 then shows its latest answer only when they have finished.
- **A prompt that you type during a turn** appears when the model reads it. In OpenCode, it counts as a new turn.
- **Undone turns** stay in the history with their changes, after \`/rewind\` in Claude Code or \`/undo\` in OpenCode 2.
- **Costs** of OpenCode are estimated from its tokens. If aepkit does not know the model, it shows no cost until you [set a price](search-and-usage.md#set-your-own-prices).
- **A slow command that you allow in the terminal** can say "you answered" instead of "you allowed", in Claude Code and Codex.
- **Files that a command changes**, as \`sed -i\` does, are missing from Changes with Codex, and with Claude Code [unless it reports them](../packages/monitor/adapters/docs/claude-code.md). Claude Code's plan file does count as a change.
- **Commands that you run with \`!\`** appear without their output in Claude Code. In Codex, they don't appear in the conversation.
- **After \`/clear\`**, the page stays on the old session. The new one is under Now.
- **Approving a plan on the page** returns Claude Code to the mode it was in before plan mode. If you got there with Shift+Tab, that's "accept edits". To choose the mode, approve in the terminal.
- **A background subagent that you stop** isn't marked as stopped in the conversation, with Claude Code or Codex.
- **A subagent's permission prompt** doesn't name the subagent on the page. With Claude Code, answer it in the terminal, or [install the hooks with \`--hold\`](connect-agents.md). With Codex, you can answer on the page, but the dialog stays open in the terminal until you answer there too. That second answer has no effect.
- **In Claude Code**, a command that waits behind another one appears only when its turn comes. A prompt that you take back with Esc stays on the page as a stopped turn. After \`/compact\`, the terminal prints the command line of aepkit's hooks.
- **If Claude Code's auto mode can't reach its safety check**, as behind some gateways, answer its notice and the permission prompt after it in the terminal. The page keeps a card for each until you've answered both. We haven't tried auto mode with a working check.
- **In Codex**, the terminal shows a denied command as "Ran … (exit 1)", although it never ran. The page lists a failed command without its exit code, and lists of permission prompts show an edit as raw patch text. In Changes, a deleted file has no line count, and a moved file appears under both names.
- **With Codex's shared server**, there is no "Open terminal". If you close the window, the turn goes on, and you can still answer its prompts on the page.
- **\`/status\`** of Codex shows fewer tokens. It leaves out the input that came from the cache.
- **\`opencode stats\`** of OpenCode 2 shows fewer tokens. It leaves out compactions, undone turns and deleted sessions, which you have paid for, too.
- **A side conversation** of Codex, after \`/side\`, is a session of its own.
- **In OpenCode 2**, a command that you run with \`!\` appears when it has ended, and not if the agent has worked meanwhile. A fork has no name until you rename it. A session stays open after you close its tab, and after \`opencode run\` has exited.

${agents.map(section).join('\n')}`;
  await expect(await formatMarkdown(page)).toMatchFileSnapshot('../../../../docs/agents.md');
});

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

function summary({
  hookSettings: { title },
  coverage: { recordedVersion, missing, partly },
}: RecordedAgent): string {
  const link = `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;
  return row([
    recordedVersion === undefined ? `${link} (untried)` : link,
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
  const places = [
    server && 'with its shared server',
    stopKeys && 'in [a pane](terminals.md)',
  ].filter(Boolean);
  return places.length === 0 ? later : `immediately ${places.join(' or ')}, otherwise ${later}`;
}

function describeReply({ replies = {} }: RecordedAgent): string {
  if (replies.plugin === true || replies.command !== undefined) return 'yes';
  const otherwise = replies.note === undefined ? 'no' : 'as a note';
  return replies.terminal === undefined
    ? otherwise
    : `in [a pane](terminals.md), otherwise ${otherwise}`;
}

function signals({ hookSettings: { title }, coverage }: RecordedAgent): string {
  const names = Object.keys(SIGNALS) as (keyof typeof SIGNALS)[];
  return row([title, 'its exit', ...names.map((name) => coverage.signals?.[name] ?? '')]);
}

function section({ name, hookSettings, coverage }: RecordedAgent): string {
  const { title, file, projectFile = file, folderVariable, emptyPlugin } = hookSettings;
  const inProject =
    hookSettings.isUserOnly === true ? '' : `, or with \`--project\` \`${projectFile}\``;
  const evidence =
    coverage.recordedVersion === undefined
      ? `follows the documents of ${title}. **We have not tried it with ${title}.**`
      : `is tested with recordings of version ${coverage.recordedVersion}.`;
  const limits = { ...coverage.partly, ...coverage.missing };
  return `## ${title}

\`aep agents connect ${name}\` ${emptyPlugin === undefined ? 'adds hooks to' : 'writes the plugin'} \`~/${file}\`${inProject}.
${folderVariable === undefined ? '' : `It follows \`${folderVariable}\`. `}The [adapter](../packages/monitor/adapters/docs/${name}.md) ${evidence}

${SUBJECTS.filter((subject) => subject in limits)
  .map((subject) => `- **${COLUMNS[subject]}:** ${limits[subject]}\n`)
  .join('')}`;
}
