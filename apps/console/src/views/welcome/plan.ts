// What the first run would do. Nothing is written until a step runs.
import type { AgentSetup } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';

import { aep } from '../../data/aep-command.js';
import { api } from '../../data/source.js';
import { type FileChange, withTilde } from '../settings/change-dialog.js';
import { countNew } from '../settings/privacy.js';
import { findSetting, loadSettings, saveSettings } from '../settings/values.js';

/** One line of the first run. */
export interface Step {
  readonly id: string;
  readonly label: string;
  readonly text?: string;
  /** The files that it changes, given the agents that are ticked. */
  readonly files?: (agents: readonly AgentSetup[]) => readonly PlannedFile[];
  /** The collector's settings that it changes. */
  readonly settings?: Readonly<Record<string, string | boolean>>;
  readonly run?: (agents: readonly AgentSetup[]) => Promise<unknown>;
  /** Runs instead if the line is unticked. */
  readonly decline?: () => Promise<unknown>;
}

export interface PlannedFile {
  readonly file: string;
  readonly preview: () => Promise<FileChange | string>;
}

export interface Plan {
  readonly agents: readonly AgentSetup[];
  /** The names of all supported agents. */
  readonly supported: readonly string[];
  readonly extras: readonly Step[];
}

const ADD_ON = '/api/setup/agents/{agent}/add-ons/{addOn}';

export function toAgentStep({ agent, title, file }: AgentSetup): Step {
  const preview = () => api.call('GET /api/setup/agents/{agent}/connect', { agent });
  return {
    id: agent,
    label: title,
    files: () => [{ file, preview }],
    run: () => api.call('POST /api/setup/agents/{agent}/connect', { agent }),
  };
}

/** Rejects with ApiError. A step that this collector can't do is left out. */
export async function loadPlan(): Promise<Plan> {
  const [{ agents }, transcripts, service, command] = await Promise.all([
    api.call('GET /api/setup'),
    api.call('GET /api/transcripts').catch(() => undefined),
    api.call('GET /api/setup/service').catch(() => undefined),
    api.call('GET /api/setup/command').catch(() => undefined),
    loadSettings(),
  ]);
  const found = agents.filter((each) => each.found);
  const past = countNew(transcripts);

  const keepRunning: Step = {
    id: 'running',
    label: 'Keep aepkit running',
    text: `Starts ${service ? 'at login' : 'with your agents'}${command?.state === 'missing' ? ' and installs the aep command' : ''}.`,
    settings: { autostart: true },
    files: () =>
      [
        service?.installed === false &&
          describeFile(service.file, 'Starts aepkit when you log in.'),
        command?.state === 'missing' && describeFile(command.file, 'The aep command.'),
        command?.profile &&
          describeFile(command.profile.file, `Adds the line: ${command.profile.line}`),
      ].filter((each) => typeof each === 'object'),
    async run() {
      if (command?.state === 'missing') {
        await api.call('POST /api/setup/command');
        aep.value = 'aep';
      }
      if (service?.installed === false) await api.call('PUT /api/setup/service');
    },
  };
  const extras: (Step | false)[] = [
    {
      id: 'capture',
      label: 'Save conversations',
      text: 'Prompts, commands and diffs, with known secrets removed.',
      settings: { capture: 'redacted' },
      decline: () => saveSettings({ capture: 'default' }),
    },
    past > 0 && {
      id: 'import',
      label: 'Import history',
      text: `${formatCount(past, 'past session')}, and new ones as they appear.`,
      settings: { 'keep-importing': true },
      run: () => api.call('POST /api/import', { body: {} }),
    },
    {
      id: 'replies',
      label: 'Reply from here',
      text: 'Browsers you pair can send prompts, which can run commands.',
      settings: { replies: true },
    },
    findStatusLines(found).length > 0 && TRACK_LIMITS,
    {
      id: 'notify',
      label: 'Notify me when an agent needs me',
      text: 'On this computer. You can add your phone later.',
      settings: { 'notify-desktop': true },
    },
    keepRunning,
  ];
  return {
    agents: found,
    supported: agents.map(({ title }) => title),
    extras: extras.filter((step) => step !== false).filter(isPossible),
  };
}

function isPossible({ settings = {} }: Step): boolean {
  return Object.keys(settings).every((key) => {
    const origin = findSetting(key)?.origin;
    return origin === 'default' || origin === 'file';
  });
}

function describeFile(file: string, text: string): PlannedFile {
  return { file, preview: () => Promise.resolve(`${withTilde(file)}: ${text}`) };
}

function findStatusLines(agents: readonly AgentSetup[]) {
  return agents.flatMap(({ agent, addOns }) =>
    addOns
      .filter(({ name, installed }) => name === 'status-line' && !installed)
      .map(({ name, file }) => ({ file, input: { agent, addOn: name } })),
  );
}

const TRACK_LIMITS: Step = {
  id: 'limits',
  label: 'Track usage limits',
  text: 'Reads them from the agent’s status line, and leaves yours intact.',
  files: (agents) =>
    findStatusLines(agents).map(({ file, input }) => ({
      file,
      preview: () => api.call(`GET ${ADD_ON}`, input),
    })),
  async run(agents) {
    for (const { input } of findStatusLines(agents)) await api.call(`PUT ${ADD_ON}`, input);
  },
};

export async function runStep(step: Step, agents: readonly AgentSetup[]): Promise<void> {
  if (step.settings !== undefined) await saveSettings(step.settings);
  await step.run?.(agents);
}
