// The Settings view. Only the owner's browser can change the monitor's settings.
import './settings.css';

import { aep } from '../../data/aep-command.js';
import { useResource } from '../../data/load.js';
import { asErrorResponse, isPaired } from '../../data/source.js';
import { useReloadOnFocus } from '../../lib/hooks.js';
import { readQuery } from '../../lib/route.js';
import { PageHeader, Tabs } from '../../shell/page.js';
import { SETTINGS_TABS } from '../../shell/settings-tabs.js';
import { Await, Empty } from '../../ui/states.js';
import { Agents } from './agents.js';
import { Devices } from './devices.js';
import { Appearance, General } from './general.js';
import { BrowserNotifications, Notifications } from './notifications.js';
import { Privacy } from './privacy.js';
import { Card, SettingField } from './rows.js';
import { loadSettings } from './values.js';

/** Each tab has a part for the monitor's owner, and some have one for any browser. */
const CONTENTS = {
  agents: { Owner: Agents },
  notifications: { Browser: BrowserNotifications, Owner: Notifications },
  devices: { Owner: Devices },
  guardrails: { Owner: Guardrails },
  privacy: { Owner: Privacy },
  general: { Browser: Appearance, Owner: General },
};

export function Settings() {
  const tab = SETTINGS_TABS.find(({ id }) => id === readQuery('tab'))?.id ?? 'agents';
  const loaded = useResource('settings', loadSettings);
  useReloadOnFocus(loaded.reload);

  const content = CONTENTS[tab];
  const status = asErrorResponse(loaded.error)?.status;
  return (
    <div class="settings">
      <PageHeader title="Settings" />
      <Tabs
        label="Settings"
        current={tab}
        tabs={SETTINGS_TABS.map(({ id, name }) => ({
          id,
          href: `settings?tab=${id}`,
          content: name,
        }))}
      />
      <div key={tab} class="scroll">
        {'Browser' in content && <content.Browser />}
        {status === 401 || status === 403 ? (
          <NotOwner />
        ) : (
          <Await what="settings" loaded={loaded}>
            {() => <content.Owner />}
          </Await>
        )}
      </div>
    </div>
  );
}

function NotOwner() {
  if (isPaired()) {
    return (
      <Empty title="Paired devices can’t change aepkit’s settings">
        Open this page on the computer that runs aepkit.
      </Empty>
    );
  }
  return (
    <Empty title="This browser can’t change settings">
      Run <code>{aep.value} open</code> to pair it, or <code>{aep.value} setup</code> to use the
      terminal.
    </Empty>
  );
}

function Guardrails() {
  return (
    <Card title="Pause an agent and ask me">
      <SettingField setting="guardrail-failures" label="Repeated failures" placeholder="Off">
        When the same call fails this many times in a row.
      </SettingField>
      <SettingField setting="guardrail-turn-usd" label="Spending per turn" placeholder="Off">
        When one turn costs this much, estimated at API prices.
      </SettingField>
      <SettingField setting="guardrail-day-usd" label="Spending per day" placeholder="Off">
        When all agents together cost this much in one day.
      </SettingField>
    </Card>
  );
}
