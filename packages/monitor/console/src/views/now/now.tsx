// The Now view, which groups current sessions into Needs you, Your turn and Working.
import './now.css';

import { findFullestLimit, findGroup } from '@aepkit/model/activity';
import type { Session } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';

import { aep } from '../../data/aep-command.js';
import { useImport } from '../../data/import.js';
import { limits } from '../../data/limits.js';
import { agents, hasLoaded, lostCalls, minute, openRequests, sessions } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { formatCost, HOUR_MS, MINUTE_MS, startOfDay } from '../../lib/format.js';
import { useHeld, useHoverOrFocus } from '../../lib/hooks.js';
import { useSlots } from '../../requests/queue-state.js';
import { Percent } from '../../shell/limits.js';
import { PageHeader } from '../../shell/page.js';
import { Button } from '../../ui/button.js';
import * as icons from '../../ui/icons.js';
import { Agent } from '../../ui/labels.js';
import { lazy } from '../../ui/lazy.js';
import { Banner, Loading } from '../../ui/states.js';
import { AllClear } from './all-clear.js';
import { Queue } from './queue.js';
import { RowActions } from './row-actions.js';
import { SessionRow } from './session-row.js';

const COST_RELOAD_MS = 5000;
/** After this long, the pointer or focus has been left on the list rather than aimed at a row. */
const REST_MS = 5000;

const LimitsSheet = lazy(async () => (await import('./limits-sheet.js')).LimitsSheet);

export function Now() {
  const slots = useSlots();
  const { isHoveredOrFocused, handlers } = useHoverOrFocus(REST_MS);
  const queuedIds = new Set(slots.map(({ request }) => request.sessionId));
  const { yourTurn, working, programs } = useGroups(queuedIds, isHoveredOrFocused);
  const isClear = slots.length + yourTurn.length + working.length === 0;
  useFocusFollowsRow();

  return (
    <>
      <PageHeader title="Now" summary={useCostToday()}>
        <LimitsButton />
      </PageHeader>
      <LostCalls />
      <div class="scroll">
        <div class="now">
          {slots.length > 0 && (
            <Group name="Needs you" count={openRequests.value.length}>
              <Queue slots={slots} />
            </Group>
          )}
          <div {...handlers}>
            <Rows name="Your turn" rows={yourTurn} />
            <Rows name="Working" rows={working} />
            <Rows name="Other programs" rows={programs} />
          </div>
          {!hasLoaded.value && <Loading />}
          {hasLoaded.value && isClear && <AllClear isEmpty={programs.length === 0} />}
        </div>
      </div>
    </>
  );
}

/** A row that changes groups is remounted, which would cost keyboard users their place. */
function useFocusFollowsRow(): void {
  const link = document.activeElement?.closest('[data-list] li')?.querySelector('[data-row]');
  useLayoutEffect(() => {
    if (link?.isConnected !== false) return;
    const selector = `[data-list] [data-row][href="${link.getAttribute('href') ?? ''}"]`;
    document.querySelector<HTMLElement>(selector)?.focus({ preventScroll: true });
  });
}

/** Groups and sorts the sessions without a request. Rows don't move while `isHeld` is true. */
function useGroups(queuedIds: ReadonlySet<number>, isHeld: boolean) {
  // `minute` is rounded up, so that no session stays longer than it should.
  const groups = Map.groupBy(sessions.value.values(), (session) => {
    const group = findGroup(session, minute.value + MINUTE_MS, agents.value);
    // A request loads a moment after its session, and the row shouldn't vanish in between.
    return group === 'needs-you' ? 'working' : group;
  });
  const endOf = ({ turn, since }: Session): number => turn?.endedAt ?? since;
  const startOf = ({ turn, since }: Session): number => turn?.startedAt ?? since;
  const latestGroups = {
    yourTurn: (groups.get('your-turn') ?? []).sort((a, b) => endOf(b) - endOf(a)),
    working: (groups.get('working') ?? []).sort((a, b) => startOf(a) - startOf(b)),
    programs: (groups.get('programs') ?? []).sort((a, b) => a.startedAt - b.startedAt),
  };

  const heldGroups = useHeld(latestGroups, isHeld);
  const heldIds = new Set(
    Object.values(heldGroups)
      .flat()
      .map(({ sessionId }) => sessionId),
  );
  const rowsOf = (group: keyof typeof latestGroups): Session[] => {
    const heldRows = heldGroups[group].flatMap((previous) => {
      const session = sessions.value.get(previous.sessionId) ?? previous;
      // Remove a dismissed row immediately, even while the list is held.
      return session.seenAt > previous.seenAt && !findGroup(session, minute.value) ? [] : session;
    });
    const newRows = latestGroups[group].filter(({ sessionId }) => !heldIds.has(sessionId));
    return [...heldRows, ...newRows].filter(({ sessionId }) => !queuedIds.has(sessionId));
  };
  return { yourTurn: rowsOf('yourTurn'), working: rowsOf('working'), programs: rowsOf('programs') };
}

function Group(props: { name: string; count: number; children: ComponentChildren }) {
  const id = useId();
  return (
    <section aria-labelledby={id}>
      <h2 class="group inline">
        <span id={id}>{props.name}</span>{' '}
        {props.count > 0 && <span class="dim">{props.count}</span>}
      </h2>
      {props.children}
    </section>
  );
}

function Rows({ name, rows }: { name: string; rows: readonly Session[] }) {
  if (rows.length === 0) return null;
  return (
    <Group name={name} count={rows.length}>
      <ul class="card" data-list>
        {rows.map((session) => (
          <li key={session.sessionId}>
            <SessionRow session={session}>
              <RowActions session={session} />
            </SessionRow>
          </li>
        ))}
      </ul>
    </Group>
  );
}

function useCostToday(): string | undefined {
  const input = hasLoaded.value ? { since: startOfDay(minute.value), limit: 1 } : undefined;
  const refresh = { revision: sessions.value, throttleMs: COST_RELOAD_MS };
  const cost = useLoad('GET /api/usage', input, refresh).data?.total.cost;
  const isImporting = useImport().job?.state === 'running';
  if (!cost?.usd) return undefined;
  return `${formatCost(cost)} today${isImporting ? ', still importing' : ''}`;
}

/** A phone has no sidebar, so the limits are in the header. */
function LimitsButton() {
  const [isOpen, setOpen] = useState(false);
  const fullestLimits = (limits.value?.agents ?? []).flatMap((each) => {
    const limit = findFullestLimit(each.limits, minute.value);
    return limit ? { agent: each.agent, limit } : [];
  });
  if (fullestLimits.length === 0) return null;
  return (
    <>
      <Button variant="ghost" class="phone-only quotas" onClick={() => setOpen(true)}>
        <span class="sr-only">Usage limits</span>
        {fullestLimits.slice(0, 2).map(({ agent, limit }) => (
          <span key={agent} class="with-icon">
            <Agent agent={agent} />
            <Percent limit={limit} />
          </span>
        ))}
      </Button>
      {isOpen && <LimitsSheet onClose={() => setOpen(false)} />}
    </>
  );
}

function LostCalls() {
  const lost = lostCalls.value;
  if (lost === undefined || minute.value - lost.time > HOUR_MS) return null;
  return (
    <Banner icon={icons.warning}>
      Some agent activity didn’t reach aepkit. Run <code>{aep.value} doctor</code> to see why.
    </Banner>
  );
}
