import type { LaunchOptions } from '@aepkit/api';
import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';

import { aep } from '../data/aep-command.js';
import { launchOptions } from '../data/launch.js';
import { agentName } from '../data/live.js';
import { findProject } from '../data/projects.js';
import { api } from '../data/source.js';
import { visible } from '../lib/format.js';
import { readQuery } from '../lib/route.js';
import { Icon } from '../ui/icon.js';
import * as icons from '../ui/icons.js';
import { projectName } from '../ui/labels.js';
import { useLaunch } from './launches.js';
import { rankAgents } from './quotas.js';
import {
  AgentChoice,
  openStartedSession,
  PromptField,
  StartDialog,
  useDraft,
} from './start-dialog.js';

type Worktree = LaunchOptions['worktrees'][number];

export function NewSessionDialog() {
  const worktrees = launchOptions.value?.worktrees ?? [];
  const [prompt = '', setPrompt] = useDraft('new');
  const [quotas] = useState(rankAgents);
  const [agent, setAgent] = useState(quotas[0]?.agent ?? '');
  // Pin the initial choice, since the list can load late and is reordered as agents work.
  const defaultWorktree =
    worktrees.find(({ project }) => project === readQuery('project')) ?? worktrees[0];
  const [worktreeId, setWorktreeId] = useState(defaultWorktree?.id);
  if (worktreeId === undefined && defaultWorktree !== undefined) setWorktreeId(defaultWorktree.id);
  const worktree = worktrees.find(({ id }) => id === worktreeId);

  const starter = useLaunch((sessionId) => {
    setPrompt();
    openStartedSession(sessionId, agent);
  });
  const body = worktree && prompt.trim() !== '' ? { agent, worktree: worktree.id, prompt } : null;
  const onStart = body
    ? () => starter.start(body, (id) => api.call('POST /api/launches', { body: { id, ...body } }))
    : undefined;
  const disabled = starter.isBusy;
  return (
    <StartDialog
      title="New session"
      note="Runs in tmux, in a mode that asks for permission."
      action={`Start ${agentName(agent)}`}
      starter={starter}
      onStart={onStart}
    >
      <PromptField
        autofocus
        aria-label="Prompt"
        placeholder="What should the agent do?"
        readOnly={disabled}
        value={prompt}
        onText={setPrompt}
      />
      {worktrees.length === 0 ? (
        <p>
          You can only start in a project that you’ve worked in before. Run{' '}
          <code>{aep.value} new</code> in its folder once, and it shows up here.
        </p>
      ) : (
        <WorktreePicker {...{ worktrees, worktree, disabled }} onChoose={setWorktreeId} />
      )}
      <AgentChoice quotas={quotas} disabled={disabled} value={agent} onChoose={setAgent} />
    </StartDialog>
  );
}

interface WorktreePickerProps {
  readonly worktrees: readonly Worktree[];
  readonly worktree: Worktree | undefined;
  readonly disabled: boolean;
  readonly onChoose: (id: string | undefined) => void;
}

function WorktreePicker({ worktrees, worktree, disabled, onChoose }: WorktreePickerProps) {
  const byProject = Map.groupBy(worktrees, ({ project }) => project);
  const project = worktree?.project ?? '';
  return (
    <fieldset class="pair" disabled={disabled}>
      <Select
        label="Project"
        mark={<span class="project" data-color={findProject(project)?.color} />}
        choices={Array.from(byProject.keys(), (path) => [path, projectName(path)])}
        value={project}
        onChoose={(path) => onChoose(byProject.get(path)?.[0]?.id)}
      />
      <Select
        label="Worktree"
        mark={<Icon svg={icons.branch} />}
        choices={(byProject.get(project) ?? []).map(({ id, path, branch }) => [
          id,
          visible(branch === null ? path : `${branch} · ${path}`),
        ])}
        value={worktree?.id ?? ''}
        onChoose={onChoose}
      />
    </fieldset>
  );
}

interface SelectProps {
  readonly label: string;
  readonly mark: ComponentChildren;
  readonly choices: readonly (readonly [value: string, label: string])[];
  readonly value: string;
  readonly onChoose: (value: string) => void;
}

function Select({ label, mark, choices, value, onChoose }: SelectProps) {
  const id = useId();
  return (
    <div>
      <label for={id}>{label}</label>
      <div class="field select">
        {mark}
        <select
          id={id}
          value={value}
          onChange={({ currentTarget }) => onChoose(currentTarget.value)}
        >
          {choices.map(([choice, name]) => (
            <option key={choice} value={choice}>
              {name}
            </option>
          ))}
        </select>
        <Icon svg={icons.chevronDown} class="end" />
      </div>
    </div>
  );
}
