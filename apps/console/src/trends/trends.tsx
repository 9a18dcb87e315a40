// The view "Trends". It loads the reports, and contents.tsx turns them into the content of the
// panels.
import type { UsageReport } from '@aepkit/api';

import { Tabs } from '../controls.js';
import { visible } from '../format.js';
import { agentName, agents, minute, now } from '../live.js';
import { useLoad } from '../load.js';
import { address, setQuery } from '../route.js';
import { Allowed } from './allowed.js';
import {
  costContent,
  failuresContent,
  tokensContent,
  toolTimeContent,
  waitsContent,
} from './contents.js';
import { Panel, type PanelContent } from './panel.js';

const RANGES = [
  [1, 'Today'],
  [7, '7 days'],
  [30, '30 days'],
] as const;
const RELOAD_MS = 300_000;

/** Costs, waits and times of agents over days. */
export function Trends() {
  const { searchParams } = address.value;
  const days = RANGES.find(([count]) => String(count) === searchParams.get('days'))?.[0] ?? 7;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const agent = readChoice('agent');
  const folder = readChoice('folder');
  const query = {
    since: midnight(days - 1),
    zone,
    agent: agent === undefined ? undefined : [agent],
    folder: folder === undefined ? undefined : [folder],
  };
  // This number grows by one in each `RELOAD_MS` that the page is open.
  const revision = Math.round((minute.value - performance.timeOrigin) / RELOAD_MS);
  const byDay = useLoad('GET /api/usage', { by: 'day', ...query }, { revision });
  const byModel = useLoad('GET /api/usage', { by: 'model', ...query }, { revision });
  const byTurn = useLoad('GET /api/usage', { by: 'turn', limit: 3, ...query }, { revision });
  const waits = useLoad('GET /api/waits', query, { revision });
  const tools = useLoad('GET /api/tools', { ...query, limit: 200 }, { revision });

  const reloadCosts = async (): Promise<void> => {
    await Promise.all([byDay.reload(), byModel.reload(), byTurn.reload()]);
  };
  const costs = {
    data: byDay.data,
    error: byDay.error ?? byModel.error ?? byTurn.error,
    reload: reloadCosts,
  };
  const showCost = (usage: UsageReport): PanelContent =>
    costContent(usage, { days, byModel: byModel.data, byTurn: byTurn.data });

  // Without `query`, so that a choice does not remove the other folders from the menu. The longest
  // range has today and 29 days before.
  const byFolder = useLoad('GET /api/usage', { by: 'folder', since: midnight(29) });
  const folders = byFolder.data?.rows.flatMap(({ key }) => key?.toString() ?? []) ?? [];

  return (
    <main class="stack">
      <h1 class="sr-only">Trends</h1>
      <div class="wrap apart">
        <Tabs
          label="Time"
          choices={RANGES}
          value={days}
          onChoose={(count) => setQuery({ days: count }, { replace: true })}
        />
        <Select name="agent" values={[...agents.value.keys()]} toLabel={agentName} />
        <Select name="folder" values={folders} toLabel={visible} />
      </div>
      <div class="trends stack">
        <Panel title="What did it cost?" name="cost" loaded={costs} show={showCost} />
        <Panel title="How many tokens?" name="tokens" loaded={byDay} show={tokensContent} />
        <Panel
          title="How long did agents wait for you?"
          name="waits"
          loaded={waits}
          show={waitsContent}
        />
        <Panel title="Where does the time go?" name="time" loaded={tools} show={toolTimeContent} />
        <Panel title="What fails?" name="fails" loaded={tools} show={failuresContent} />
        <Allowed query={{ ...query, agent }} revision={revision} />
      </div>
    </main>
  );
}

/** Returns a parameter of the address. An empty one means all. */
function readChoice(name: string): string | undefined {
  const value = address.value.searchParams.get(name) ?? '';
  return value === '' ? undefined : value;
}

/** Returns the start of a day in the time zone of the browser, in milliseconds since 1970. */
function midnight(daysAgo: number): number {
  const day = new Date(now.peek());
  return new Date(day.getFullYear(), day.getMonth(), day.getDate() - daysAgo).getTime();
}

/** Chooses the value of a parameter in the address. */
function Select({
  name,
  values,
  toLabel,
}: {
  name: string;
  values: readonly string[];
  toLabel: (value: string) => string;
}) {
  const chosen = readChoice(name) ?? '';
  return (
    <select
      aria-label={name}
      value={chosen}
      onChange={({ currentTarget }) => setQuery({ [name]: currentTarget.value }, { replace: true })}
    >
      {[...new Set(['', ...values, chosen])].map((value) => (
        <option key={value} value={value}>
          {value === '' ? `All ${name}s` : toLabel(value)}
        </option>
      ))}
    </select>
  );
}
