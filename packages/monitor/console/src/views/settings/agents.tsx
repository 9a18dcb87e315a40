// Connects agents, and turns their extras on and off.
import type { AgentSetup, KnownAgent } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { aep } from '../../data/aep-command.js';
import { minute, offlineReason, sessions } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { api } from '../../data/source.js';
import { formatAgo, sentence } from '../../lib/format.js';
import { Button } from '../../ui/button.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { Agent } from '../../ui/labels.js';
import { Menu, MenuItem } from '../../ui/menu.js';
import { Await, Failure } from '../../ui/states.js';
import { ChangeDialog, FileChangeView } from './change-dialog.js';
import { Card, Row, SettingSwitch, Switch } from './rows.js';
import { settingStates } from './values.js';

const SETUP = '/api/setup/agents/{agent}';
const RELOAD_MS = 1000;
/** How long a request waits here before the terminal shows it, in seconds. */
const HOLD_S = 60;

const ADD_ONS = {
  'status-line': [
    'Track usage limits',
    'Reads limits and context from the status line, and leaves yours intact.',
  ],
  mcp: [
    'History search',
    'Lets the agent search this project’s past sessions. Results go to its model.',
  ],
} as const;
const CHANGES = {
  connect: {
    route: 'connect',
    action: 'Connect',
    text: 'aepkit adds its hooks. Everything else stays as it is.',
  },
  update: {
    route: 'connect',
    action: 'Update',
    text: 'aepkit updates its hooks. Everything else stays as it is.',
  },
  disconnect: {
    route: 'disconnect',
    action: 'Disconnect',
    text: 'aepkit removes its hooks. Your history stays.',
  },
} as const;
type Change = (typeof CHANGES)[keyof typeof CHANGES];

export function Agents() {
  // Reload along with the settings, which refresh whenever the window regains focus.
  const setup = useLoad('GET /api/setup', {}, { revision: settingStates.value });
  // The `agents` signal also has the hook status, but can be up to a minute stale.
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const agentList = useLoad('GET /api/agents', {}, refresh);
  return (
    <>
      <Card title="All agents">
        <SettingSwitch setting="replies" label="Reply from here">
          Any paired browser can send prompts, which can run commands.
        </SettingSwitch>
      </Card>
      <Await what="agents" loaded={setup}>
        {({ agents }) => {
          const localAgents = agents.filter((each) => each.found || each.connected);
          const missingAgents = agents.filter((each) => !localAgents.includes(each));
          return (
            <>
              {(localAgents.length === 0 ? agents : localAgents).map((each) => (
                <AgentCard
                  key={each.agent}
                  setup={each}
                  info={agentList.data?.agents.find(({ agent }) => agent === each.agent)}
                  onChange={setup.reload}
                />
              ))}
              {localAgents.length > 0 && missingAgents.length > 0 && (
                <p class="dim">
                  Not found on this machine: {missingAgents.map(({ title }) => title).join(', ')}.
                </p>
              )}
            </>
          );
        }}
      </Await>
    </>
  );
}

interface AgentProps {
  readonly setup: AgentSetup;
  readonly info: KnownAgent | undefined;
  readonly onChange: () => Promise<void>;
}

function AgentCard(props: AgentProps) {
  const { setup, info } = props;
  const { agent, title, connected, problems, notes } = setup;
  const [change, setChange] = useState<Change>();
  const disabledReason = offlineReason();
  const spooledCalls = info?.hooks?.waiting ?? 0;

  const control = connected ? (
    <Menu label={title} button={{ icon: icons.ellipsis, label: `More actions for ${title}` }}>
      <MenuItem
        icon={icons.unplug}
        disabledReason={disabledReason}
        onChoose={() => setChange(CHANGES.disconnect)}
      >
        Disconnect…
      </MenuItem>
    </Menu>
  ) : (
    <Button
      label={`Connect ${title}`}
      disabledReason={disabledReason}
      onClick={() => setChange(CHANGES.connect)}
    >
      Connect
    </Button>
  );
  return (
    <Card
      title={title}
      mark={<Agent agent={agent} isDecorative />}
      aside={[<Status {...props} />, control]}
    >
      {problems.map((text) => (
        <p key={text} class="setting bad" role="alert">
          {sentence(text)}
        </p>
      ))}
      {spooledCalls > 0 && (
        <Row label={`${formatCount(spooledCalls, 'hook call')} waiting on disk`}>
          If this doesn’t clear up, run <code>{aep.value} doctor</code>.
        </Row>
      )}
      <Extras {...props} onPropose={setChange} />
      {notes.map((text) => (
        <p key={text} class="setting dim">
          {sentence(text)}
        </p>
      ))}
      {change && <HooksDialog {...props} change={change} onClose={() => setChange(undefined)} />}
    </Card>
  );
}

function HooksDialog(props: AgentProps & { change: Change; onClose: () => void }) {
  const { setup, change, onChange, onClose } = props;
  const { agent, title, isHidden } = setup;
  const canHide = change === CHANGES.connect && isHidden === false;
  const [shouldHide, setShouldHide] = useState(canHide);
  const apply = async (): Promise<void> => {
    await api.call(`POST ${SETUP}/${change.route}`, { agent });
    if (shouldHide) await api.call(`POST ${SETUP}/hide`, { agent });
    await onChange();
  };
  const rules = useLoad(`GET ${SETUP}/hide`, canHide ? { agent } : undefined);
  const extra = canHide && (
    <>
      <label class="inline">
        <input type="checkbox" checked={shouldHide} onChange={() => setShouldHide(!shouldHide)} />
        Also add rules that keep {title} out of aepkit’s data folder
      </label>
      {shouldHide && rules.data && <FileChangeView {...rules.data} />}
      {shouldHide && <Failure what="the rules" {...rules} />}
    </>
  );
  return (
    <ChangeDialog
      title={`${change.action} ${title}`}
      action={change.action}
      preview={() => api.call(`GET ${SETUP}/${change.route}`, { agent })}
      apply={apply}
      extra={extra}
      onClose={onClose}
    >
      {change.text}
    </ChangeDialog>
  );
}

/** Only says "Connected" once a hook call has arrived, since installed hooks may not be running. */
function Status({ setup: { title, found, connected, problems }, info }: AgentProps) {
  const lastCallAt = info?.hooks?.lastCallAt ?? null;
  if (!connected) {
    return <p class="status">{found ? 'Found on this machine' : 'Not found'}</p>;
  }
  if (problems.length > 0) return <p class="status bad">Not connected yet</p>;
  return (
    <p class="status">
      <Icon
        svg={lastCallAt === null ? icons.refresh : icons.check}
        class={lastCallAt === null ? undefined : 'good'}
      />
      {lastCallAt === null
        ? `Restart ${title} to finish connecting`
        : `Connected · active ${formatAgo(lastCallAt, minute.value)}`}
    </p>
  );
}

function Extras({
  setup,
  info,
  onChange,
  onPropose,
}: AgentProps & { onPropose: (change: Change) => void }) {
  const { agent, title, connected, outdated, isHidden, holdS, addOns } = setup;
  const disabledReason = offlineReason();
  const held = Object.values(info?.heldRequests ?? {});
  const setHold = (isOn: boolean) =>
    api.call(`POST ${SETUP}/connect`, { agent, holdS: isOn ? HOLD_S : 0 }).then(onChange);
  const setAddOn = (addOn: keyof typeof ADD_ONS, isOn: boolean) =>
    api
      .call(`${isOn ? 'PUT' : 'DELETE'} ${SETUP}/add-ons/{addOn}`, { agent, addOn })
      .then(onChange);
  const setHidden = (isOn: boolean) =>
    api.call(`${isOn ? 'POST' : 'DELETE'} ${SETUP}/hide`, { agent }).then(onChange);
  const update = () => (
    <Button disabledReason={disabledReason} onClick={() => onPropose(CHANGES.update)}>
      Update…
    </Button>
  );
  return (
    <>
      {outdated && (
        <Row label="Hooks are out of date" control={update}>
          They’re from an older version of aepkit.
        </Row>
      )}
      {connected && held.length > 0 && (
        <Switch
          label="Approve from here"
          isOn={holdS !== undefined}
          disabledReason={disabledReason}
          onChange={setHold}
        >
          Lets you answer {held.join(' and ')} here. {title} waits up to {holdS ?? HOLD_S} seconds
          before asking in the terminal.
        </Switch>
      )}
      {addOns
        .filter(({ installed }) => connected || installed)
        .map(({ name, installed }) => (
          <Switch
            key={name}
            label={ADD_ONS[name][0]}
            isOn={installed}
            disabledReason={disabledReason}
            onChange={(isOn) => setAddOn(name, isOn)}
          >
            {ADD_ONS[name][1]}
          </Switch>
        ))}
      {isHidden !== undefined && (connected || isHidden) && (
        <Switch
          label="Hide aepkit’s files"
          isOn={isHidden}
          disabledReason={disabledReason}
          onChange={setHidden}
        >
          Adds rules that keep the agent out of aepkit’s data folder.
        </Switch>
      )}
    </>
  );
}
