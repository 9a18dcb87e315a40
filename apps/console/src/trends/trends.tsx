// The view "Trends". It loads the reports, and contents.tsx turns them into the content of the
// panels.
import { Tabs } from '../controls.js';
import { visible, withQuery } from '../format.js';
import { agentName, agents, minute, now } from '../live.js';
import { useLoad } from '../load.js';
import { address, setQuery } from '../route.js';
import type { Tools, UsageReport, Waits } from '../schemas/index.js';
import {
  costContent,
  failuresContent,
  tokensContent,
  toolTimeContent,
  type Usage,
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
  const query = {
    since: midnight(days - 1),
    zone,
    agent: searchParams.get('agent'),
    folder: searchParams.get('folder'),
  };
  // This number grows by one in each `RELOAD_MS` that the page is open.
  const revision = Math.round((minute.value - performance.timeOrigin) / RELOAD_MS);
  const byDay = useLoad<Usage>(withQuery('usage?by=day', query), revision);
  const byModel = useLoad<Usage>(withQuery('usage?by=model', query), revision);
  const byTurn = useLoad<UsageReport>(withQuery('usage?by=turn&limit=3', query), revision);
  const waits = useLoad<Waits>(withQuery('waits', query), revision);
  const tools = useLoad<Tools>(withQuery('tools?limit=200', query), revision);
  const reloadCosts = (): Promise<void> =>
    Promise.all([byDay.reload(), byModel.reload(), byTurn.reload()]).then(() => undefined);
  const costs = {
    data: byDay.data,
    error: byDay.error ?? byModel.error ?? byTurn.error,
    reload: reloadCosts,
  };
  const showCost = (usage: Usage): PanelContent =>
    costContent(usage, days, byModel.data, byTurn.data);
  // Without `query`, so that a choice does not remove the other folders from the menu. The longest
  // range has today and 29 days before.
  const folders =
    useLoad<Usage>(`usage?by=folder&since=${midnight(29)}`).data?.rows.flatMap(
      ({ key }) => key ?? [],
    ) ?? [];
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
        <Select name="agent" values={[...agents.value.keys()]} labelOf={agentName} />
        <Select name="folder" values={folders} labelOf={visible} />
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
      </div>
    </main>
  );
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
  labelOf,
}: {
  name: string;
  values: readonly string[];
  labelOf: (value: string) => string;
}) {
  const chosen = address.value.searchParams.get(name) ?? '';
  return (
    <select
      aria-label={name}
      value={chosen}
      onChange={({ currentTarget }) => setQuery({ [name]: currentTarget.value }, { replace: true })}
    >
      {[...new Set(['', ...values, chosen])].map((value) => (
        <option key={value} value={value}>
          {value === '' ? `All ${name}s` : labelOf(value)}
        </option>
      ))}
    </select>
  );
}
