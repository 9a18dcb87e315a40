// Plans the first-run setup. Nothing is written until a step runs.
import type { AgentSetup, CommandSetup } from '@aepkit/model/api';
import type { Output } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';

import { aep } from '../../data/aep-command.js';
import { api } from '../../data/source.js';
import { formatList } from '../../lib/format.js';
import type { FileChange } from '../settings/change-dialog.js';
import { toggleDesktop } from '../settings/notifications.js';
import { countNewTranscripts } from '../settings/privacy.js';
import { findSetting, loadSettings, saveSettings } from '../settings/values.js';
import { notes } from './next-steps.js';

/** One checkbox on the welcome screen. */
export interface Step {
  readonly id: string;
  readonly label: string;
  readonly text?: string;
  readonly files?: (agents: readonly AgentSetup[]) => readonly PlannedFile[];
  /** The settings to save if the step is checked. */
  readonly settings?: Readonly<Record<string, string | boolean>>;
  readonly run?: (agents: readonly AgentSetup[]) => Promise<unknown>;
  /** The settings to save if it's unchecked. */
  readonly optOutSettings?: Step['settings'];
}

export interface PlannedFile {
  readonly file: string;
  /** Returns the diff, or a short description if the content isn't worth showing. */
  readonly preview: () => Promise<FileChange | string>;
}

export interface Plan {
  readonly agents: readonly AgentSetup[];
  /** The names of all supported agents. */
  readonly supported: readonly string[];
  readonly extras: readonly Step[];
}

const ADD_ON = '/api/setup/agents/{agent}/add-ons/{addOn}';
const HIDE = '/api/setup/agents/{agent}/hide';

export function toAgentStep({ agent, title, file }: AgentSetup): Step {
  const preview = () => api.call('GET /api/setup/agents/{agent}/connect', { agent });
  return {
    id: agent,
    label: title,
    files: () => [{ file, preview }],
    run: () => api.call('POST /api/setup/agents/{agent}/connect', { agent }),
  };
}

/** Builds the plan, leaving out any steps that this monitor doesn't support. */
export async function loadPlan(): Promise<Plan> {
  const [{ agents }, transcripts, service, command] = await Promise.all([
    api.call('GET /api/setup'),
    api.call('GET /api/transcripts').catch(() => undefined),
    api.call('GET /api/setup/service').catch(() => undefined),
    api.call('GET /api/setup/command').catch(() => undefined),
    loadSettings(),
  ]);
  const localAgents = agents.filter((each) => each.found);
  const statusLineAgents = localAgents.filter((agent) => findStatusLines([agent]).length > 0);
  const exposedNames = findExposed(localAgents).map(({ title }) => title);
  const transcriptCount = countNewTranscripts(transcripts);

  const extras: (Step | false)[] = [
    SAVE_CONVERSATIONS,
    exposedNames.length > 0 && {
      ...HIDE_FILES,
      text: `Adds rules that keep ${formatList(exposedNames)} out of aepkit’s data folder.`,
    },
    transcriptCount > 0 && {
      id: 'import',
      label: 'Import history',
      text: `${formatCount(transcriptCount, 'transcript')} of past sessions, and new ones as they appear.`,
      settings: { 'keep-importing': true },
      run: () => api.call('POST /api/import', { body: {} }),
    },
    ENABLE_REPLIES,
    statusLineAgents.length > 0 && {
      ...TRACK_LIMITS,
      text: `Reads them from ${statusLineAgents.length === 1 ? statusLineAgents[0]?.title : 'each agent'}’s status line, and leaves yours intact.`,
    },
    NOTIFY_DESKTOP,
    keepRunningStep(service, command),
  ];
  return {
    agents: localAgents,
    supported: agents.map(({ title }) => title),
    extras: extras.filter((step) => step !== false).filter(isSupported),
  };
}

function keepRunningStep(service?: Output<'GET /api/setup/service'>, command?: CommandSetup): Step {
  // Containers and WSL often have no service manager. Agents can still start aepkit there.
  const atLogin = service?.installed === true || service?.text !== undefined;
  const newService = service?.installed === false ? service.text : undefined;
  const needsCommand = command?.state === 'missing';
  const when = atLogin ? 'at login' : 'with your agents';
  return {
    id: 'running',
    label: 'Keep aepkit running',
    text: `Starts ${when}${needsCommand ? ' and installs the aep command' : ''}.`,
    settings: { autostart: true },
    files: () =>
      [
        service && newService !== undefined && planAddedLines(service.file, newService),
        needsCommand && {
          file: command.file,
          preview: () => Promise.resolve('A small script that runs aepkit.'),
        },
        command?.profile && planAddedLines(command.profile.file, command.profile.line),
      ].filter((each) => typeof each === 'object'),
    async run() {
      if (needsCommand) {
        await api.call('POST /api/setup/command');
        aep.value = 'aep';
      }
      if (newService !== undefined) await api.call('PUT /api/setup/service');
    },
  };
}

function isSupported({ settings = {} }: Step): boolean {
  return Object.keys(settings).every((key) => {
    const origin = findSetting(key)?.origin;
    return origin === 'default' || origin === 'file';
  });
}

export function planAddedLines(file: string, text: string): PlannedFile {
  const diff = text.trimEnd().replace(/^/gm, '+');
  return { file, preview: () => Promise.resolve({ file, diff }) };
}

const SAVE_CONVERSATIONS: Step = {
  id: 'capture',
  label: 'Save conversations',
  text: 'Prompts, commands and diffs, with known secrets removed.',
  settings: { capture: 'redacted' },
  optOutSettings: { capture: 'default' },
};

const ENABLE_REPLIES: Step = {
  id: 'replies',
  label: 'Reply from here',
  text: 'Browsers you pair can send prompts, which can run commands.',
  settings: { replies: true },
};

const NOTIFY_DESKTOP: Step = {
  id: 'notify',
  label: 'Notify me when an agent needs me',
  text: 'On this computer. You can add your phone later.',
  settings: { 'notify-desktop': true },
  // Don't fail the setup on a headless machine.
  run: () =>
    toggleDesktop(true).catch(() => {
      notes.value = [
        'Desktop notifications don’t work here. Settings has other ways to notify you',
      ];
    }),
};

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
  files: (agents) =>
    findStatusLines(agents).map(({ file, input }) => ({
      file,
      preview: () => api.call(`GET ${ADD_ON}`, input),
    })),
  async run(agents) {
    for (const { input } of findStatusLines(agents)) await api.call(`PUT ${ADD_ON}`, input);
  },
};

function findExposed(agents: readonly AgentSetup[]): AgentSetup[] {
  return agents.filter(({ isHidden }) => isHidden === false);
}

const HIDE_FILES: Step = {
  id: 'hide',
  label: 'Hide aepkit’s files',
  files: (agents) =>
    findExposed(agents).map(({ agent, file }) => ({
      file,
      preview: () => api.call(`GET ${HIDE}`, { agent }),
    })),
  async run(agents) {
    for (const { agent } of findExposed(agents)) await api.call(`POST ${HIDE}`, { agent });
  },
};

export async function runStep(step: Step, agents: readonly AgentSetup[]): Promise<void> {
  if (step.settings !== undefined) await saveSettings(step.settings);
  await step.run?.(agents);
}
