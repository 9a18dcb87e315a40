// The welcome screen, which sets everything up with one click.
import './welcome.css';

import type { AgentSetup } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';
import { useEffect, useState } from 'preact/hooks';

import { connection, offlineReason, openRequests } from '../../data/live.js';
import { useResource } from '../../data/load.js';
import { changePreferences } from '../../data/preferences.js';
import { errorText } from '../../data/source.js';
import { formatList, visible, withTilde } from '../../lib/format.js';
import { navigate } from '../../lib/route.js';
import { toggleItem } from '../../lib/utils.js';
import { Banners } from '../../shell/banners.js';
import { Logo } from '../../shell/logo.js';
import { usePageTitle } from '../../shell/page.js';
import { TryDemo } from '../../shell/try-demo.js';
import { useAction, withValues } from '../../ui/action.js';
import { announce } from '../../ui/announce.js';
import { Button } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import { FilePath } from '../../ui/diff.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { Agent } from '../../ui/labels.js';
import { Await } from '../../ui/states.js';
import { FileChangeView } from '../settings/change-dialog.js';
import { saveSettings } from '../settings/values.js';
import { FirstEvent } from './first-event.js';
import { remindOfNextSteps } from './next-steps.js';
import {
  loadPlan,
  type Plan,
  planAddedLines,
  type PlannedFile,
  runStep,
  type Step,
  toAgentStep,
} from './plan.js';
import { Sample } from './sample.js';

/** Maps each step's id to true if it succeeded, or to its error message. */
type Results = Readonly<Record<string, true | string | undefined>>;

export function Welcome() {
  usePageTitle('Welcome');
  const plan = useResource('plan', loadPlan);
  return (
    <main class="welcome">
      <div class="welcome-form">
        <Logo />
        {connection.value.hasFailed && <Banners />}
        <div>
          <h1>
            All your coding agents, <br />
            in one place
          </h1>
          <p>
            See what they’re doing, answer them from anywhere, and search everything they’ve done.
            Runs locally. No account needed.
          </p>
        </div>
        <FirstEvent hasNoAgents={plan.data?.agents.length === 0} />
        <Await what="your agents" loaded={plan}>
          {(data) =>
            data.agents.length === 0 ? (
              <NoAgents plan={data} onRetry={plan.reload} />
            ) : (
              <Form plan={data} />
            )
          }
        </Await>
      </div>
      <Sample agents={plan.data?.agents.map(({ agent }) => agent) ?? []} />
    </main>
  );
}

function leave(): void {
  changePreferences({ isWelcomed: true });
  navigate('./', { replace: true });
}

/** Goes to Now when an agent asks something, since it can't be answered here. */
function useLeaveForRequest(mayLeave = true): void {
  const shouldLeave = mayLeave && openRequests.value.length > 0;
  useEffect(() => {
    if (shouldLeave) navigate('./', { replace: true });
  }, [shouldLeave]);
}

function NoAgents({ plan, onRetry }: { plan: Plan; onRetry: () => unknown }) {
  useLeaveForRequest();
  return (
    <>
      <div>
        <h2>No agents found on this machine</h2>
        <p class="dim">aepkit works with {formatList(plan.supported)}.</p>
      </div>
      <div class="wrap big">
        <TryDemo variant="primary" />
        <Button onClick={() => void onRetry()}>Look again</Button>
        <Button variant="ghost" onClick={leave}>
          Skip for now
        </Button>
      </div>
    </>
  );
}

/** Tracks which steps are checked. `connect` runs those that haven't succeeded yet. */
function useSetup(plan: Plan) {
  const [uncheckedIds, setUncheckedIds] = useState<readonly string[]>([]);
  const [results, setResults] = useState<Results>({});
  const agents = plan.agents.filter(({ agent }) => !uncheckedIds.includes(agent));
  const steps = [
    ...agents.map(toAgentStep),
    ...plan.extras.filter(({ id }) => !uncheckedIds.includes(id)),
  ];
  const optOuts = Object.fromEntries(
    plan.extras.flatMap(({ id, optOutSettings = {} }) =>
      uncheckedIds.includes(id) ? Object.entries(optOutSettings) : [],
    ),
  );

  const connect = async (): Promise<void> => {
    const nextResults: Record<string, true | string | undefined> = { ...results };
    if (Object.keys(optOuts).length > 0) await saveSettings(optOuts);
    for (const step of steps.filter(({ id }) => nextResults[id] !== true)) {
      // Skip the import if saving the capture level failed, since it would store too little.
      const isBlocked =
        step.id === 'import' &&
        !uncheckedIds.includes('capture') &&
        typeof nextResults.capture === 'string';
      if (!isBlocked) {
        nextResults[step.id] = await runStep(step, agents).then(() => true as const, errorText);
      }
      setResults({ ...nextResults });
    }
    if (steps.some(({ id }) => nextResults[id] !== true)) return;
    announce(`Connected ${formatCount(agents.length, 'agent')}`);
    remindOfNextSteps();
    navigate('./', { replace: true });
  };
  const toggle = (id: string): void => setUncheckedIds(toggleItem(uncheckedIds, id));
  return { agents, steps, optOuts, results, uncheckedIds, toggle, connect };
}

function Form({ plan }: { plan: Plan }) {
  const { agents, steps, optOuts, results, uncheckedIds, toggle, connect } = useSetup(plan);
  const { run, isBusy, alert } = useAction();
  const hasFailed = steps.some(({ id }) => typeof results[id] === 'string');
  // Leaving in the middle of the setup would hide its errors.
  useLeaveForRequest(!isBusy && !hasFailed);

  const action = hasFailed ? 'Retry' : `Connect ${formatCount(agents.length, 'agent')}`;

  const renderCheckbox = (id: string) =>
    results[id] === true ? (
      <Icon svg={icons.check} label="Done" class="good" />
    ) : (
      <input
        type="checkbox"
        checked={!uncheckedIds.includes(id)}
        disabled={isBusy}
        onChange={() => toggle(id)}
      />
    );
  const renderError = ({ id, label }: Step) =>
    typeof results[id] === 'string' &&
    !uncheckedIds.includes(id) && (
      <p class="bad" role="alert">
        {label}: {results[id]}
      </p>
    );

  return (
    <form data-keys aria-busy={isBusy} onSubmit={withValues(() => run(connect))}>
      <fieldset>
        <legend>Found on this machine</legend>
        <div class="wrap">
          {plan.agents.map(({ agent, title }) => (
            <label key={agent} class="option">
              <Agent agent={agent} isDecorative />
              <b>{title}</b>
              {renderCheckbox(agent)}
            </label>
          ))}
        </div>
        {plan.agents.map(toAgentStep).map(renderError)}
      </fieldset>
      <fieldset>
        <legend>Recommended</legend>
        {plan.extras.map((step) => (
          <div key={step.id}>
            <label class="pick">
              {renderCheckbox(step.id)}
              <span>
                <b>{step.label}</b> <span class="dim">{step.text}</span>
              </span>
            </label>
            {renderError(step)}
          </div>
        ))}
      </fieldset>
      {alert}
      <div class="wrap big">
        <Button
          variant="primary"
          type="submit"
          disabled={agents.length === 0}
          disabledReason={offlineReason()}
        >
          {isBusy ? 'Connecting…' : action}
        </Button>
        <TryDemo />
        <Button variant="ghost" onClick={leave}>
          {hasFailed ? 'Continue anyway' : 'Skip for now'}
        </Button>
      </div>
      <Changes steps={steps} agents={agents} optOuts={optOuts} />
    </form>
  );
}

interface ChangesProps {
  readonly steps: readonly Step[];
  readonly agents: readonly AgentSetup[];
  /** The settings to save for unchecked steps. */
  readonly optOuts: Step['settings'];
}

function Changes({ steps, agents, optOuts }: ChangesProps) {
  const [isOpen, setOpen] = useState(false);
  const settings = [optOuts, ...steps.map((step) => step.settings)]
    .flatMap((each) => Object.entries(each ?? {}))
    .map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  const files = [
    ...steps.flatMap((step) => step.files?.(agents) ?? []),
    ...(settings.length > 0 ? [planAddedLines('aepkit/config.toml', settings.join('\n'))] : []),
  ];
  const byFile = [...Map.groupBy(files, ({ file }) => file)];
  const count = formatCount(byFile.length, 'file');
  return (
    <div>
      <button type="button" class="changes with-icon small dim" onClick={() => setOpen(true)}>
        <Icon svg={icons.chevronRight} />
        This changes {count}. You can undo it in Settings.
      </button>
      {isOpen && (
        <Dialog title={`Changes to ${count}`} class="planned" onClose={() => setOpen(false)}>
          {byFile.map(([file, changes]) => (
            <Preview key={file} file={file} changes={changes} />
          ))}
        </Dialog>
      )}
    </div>
  );
}

function Preview({ file, changes }: { file: string; changes: readonly PlannedFile[] }) {
  const previews = useResource(file, () => Promise.all(changes.map(({ preview }) => preview())));
  return (
    <Await what={visible(withTilde(file))} loaded={previews}>
      {(all) =>
        all.map((each) =>
          typeof each === 'string' ? (
            <div class="file">
              <header>
                <FilePath path={withTilde(file)} />
              </header>
              <p>{each}</p>
            </div>
          ) : (
            <FileChangeView {...each} />
          ),
        )
      }
    </Await>
  );
}
