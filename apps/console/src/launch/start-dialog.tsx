// Shared components for the dialogs that start an agent.
import './launch.css';

import { formatReset, type Quota } from '@aepkit/activity';
import type { Launch, LaunchObstacle, Session } from '@aepkit/api';
import { signal } from '@preact/signals';
import type { ComponentChildren, TextareaHTMLAttributes } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

import { launchOptions, showLaunchDialog } from '../data/launch.js';
import { agentName, minute, offlineReason } from '../data/live.js';
import { sentence, visible } from '../lib/format.js';
import { isTouch, useListener } from '../lib/hooks.js';
import { navigate, sessionHref } from '../lib/route.js';
import { revealOnMount } from '../lib/utils.js';
import { settingHref } from '../shell/settings-tabs.js';
import { announce } from '../ui/announce.js';
import { Button, CopyButton, Key } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { MOD } from '../ui/keys.js';
import { Agent, ProjectLabel } from '../ui/labels.js';
import type { LaunchControls } from './launches.js';

/** Each dialog's text, kept so that closing it by accident doesn't lose anything. */
const drafts = signal<Readonly<Record<string, string | undefined>>>({});

export function useDraft(name: string): [text: string | undefined, write: (text?: string) => void] {
  const write = (text?: string): void => {
    drafts.value = { ...drafts.value, [name]: text };
  };
  return [drafts.value[name], write];
}

export function closeLaunchDialog(): void {
  showLaunchDialog(null);
}

export function openStartedSession(sessionId: number, agent: string): void {
  closeLaunchDialog();
  navigate(sessionHref(sessionId));
  announce(`Started ${agentName(agent)}`);
}

interface StartDialogProps {
  readonly title: string;
  /** One sentence beside the buttons. */
  readonly note: string;
  readonly action: string;
  readonly starter: Pick<LaunchControls, 'launch' | 'isBusy' | 'alert'>;
  /** Undefined while the form is incomplete. */
  readonly onStart: (() => void) | undefined;
  readonly children: ComponentChildren;
}

/** Shows a form for starting an agent, or explains why none can be started. */
export function StartDialog({ title, note, action, starter, onStart, children }: StartDialogProps) {
  const { launch, isBusy, alert } = starter;
  const obstacle = launchOptions.value?.obstacle;
  // Ignore obstacles once a launch is underway, since it may have used up the last slot itself.
  if (obstacle && !isBusy && launch === undefined) {
    return <BlockedDialog {...{ title, obstacle }} />;
  }

  const actions = (
    <>
      <p class="note small dim">{note}</p>
      <Button
        variant="primary"
        aria-disabled={isBusy}
        disabled={onStart === undefined}
        disabledReason={offlineReason()}
        onClick={isBusy ? undefined : onStart}
      >
        {isBusy ? 'Starting…' : action}
        {!isBusy && !isTouch.value && <Key>{MOD} ↵</Key>}
      </Button>
    </>
  );
  return (
    <Dialog
      title={title}
      class="launch"
      actions={actions}
      cancelLabel={isBusy ? 'Close' : 'Cancel'}
      onClose={closeLaunchDialog}
    >
      {children}
      {launch?.message && (
        <div class="report well" role="alert" ref={revealOnMount}>
          <LaunchReport launch={launch} />
        </div>
      )}
      {alert && <div ref={revealOnMount}>{alert}</div>}
    </Dialog>
  );
}

/** Explains why an agent hasn't started, and how to attach to its terminal. */
export function LaunchReport({ launch: { state, message, attachCommand } }: { launch: Launch }) {
  return (
    <>
      <p class={state === 'failed' ? 'bad' : undefined}>{sentence(message ?? '')}</p>
      {attachCommand !== null && (
        <p class="attach inline">
          <code>{visible(attachCommand)}</code>
          <CopyButton variant="secondary" text={attachCommand} />
        </p>
      )}
    </>
  );
}

function BlockedDialog({ title, obstacle }: { title: string; obstacle: LaunchObstacle }) {
  if (obstacle.code !== 'starting-off') {
    return (
      <Dialog title={title} onClose={closeLaunchDialog}>
        <p>{sentence(obstacle.message)}</p>
      </Dialog>
    );
  }
  const openSettings = (): void => {
    closeLaunchDialog();
    navigate(settingHref('Start sessions from here'));
  };
  // A paired phone comes through a proxy, and can't change settings.
  const isLocal = ['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
  const action = (
    <Button variant="primary" onClick={openSettings}>
      Open Settings
    </Button>
  );
  return (
    <Dialog title={title} actions={isLocal ? action : undefined} onClose={closeLaunchDialog}>
      <p>
        Starting sessions from here is off, because it lets any paired browser run an agent on your
        machine. Turn on <b>Start sessions from here</b> in Settings
        {isLocal ? '' : ', on the machine where your agents run'}.
      </p>
    </Dialog>
  );
}

export function SessionSummary({ session }: { session: Session }) {
  const { name, project, branch, agent } = session;
  return (
    <span class="about wrap">
      <b class="cut">{visible(name)}</b>
      <ProjectLabel path={project} />
      <span class="cut dim">{visible(branch ?? '')}</span>
      <Agent agent={agent} />
    </span>
  );
}

/** Grows to fit its text, so the user can see the whole prompt before sending it. */
export function PromptField(
  props: Omit<TextareaHTMLAttributes, 'ref'> & { value: string; onText: (text: string) => void },
) {
  const { onText, ...rest } = props;
  const field = useRef<HTMLTextAreaElement>(null);
  const grow = (): void => {
    const textarea = field.current;
    if (textarea && textarea.scrollHeight > textarea.clientHeight) {
      textarea.style.height = `${textarea.scrollHeight}px`;
    }
  };
  useLayoutEffect(grow);
  useListener('resize', grow);
  return (
    <textarea
      ref={field}
      class="field"
      rows={5}
      {...rest}
      onInput={({ currentTarget }) => onText(currentTarget.value)}
    />
  );
}

interface AgentChoiceProps {
  readonly quotas: readonly Quota[];
  readonly value: string;
  readonly disabled: boolean;
  readonly onChoose: (agent: string) => void;
}

export function AgentChoice({ quotas, value, disabled, onChoose }: AgentChoiceProps) {
  const name = useId();
  return (
    <fieldset disabled={disabled}>
      <legend>Agent</legend>
      <div class="options">
        {quotas.map((quota) => (
          <label key={quota.agent} class="option">
            <Agent agent={quota.agent} isDecorative />
            <span>
              <b>{agentName(quota.agent)}</b> <small>{describeQuota(quota)}</small>
            </span>
            <input
              type="radio"
              name={name}
              checked={quota.agent === value}
              onChange={() => onChoose(quota.agent)}
            />
          </label>
        ))}
      </div>
    </fieldset>
  );
}

function describeQuota({ usedPercent, blockedUntil }: Quota): string {
  if (blockedUntil !== undefined) {
    return `At limit until ${formatReset(blockedUntil, minute.value)}`;
  }
  return usedPercent === undefined ? 'No limit reported' : `${usedPercent}% of limit used`;
}
