// What the list of Events can't show: who is connected, and what never got in.
import { isCommand } from '@aepkit/envelope';
import type { ConnectedPeer, IgnoredTotal } from '@aepkit/model/api';
import { formatBytes } from '@aepkit/model/api/import-text';
import { formatCount } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

import { aep } from '../../data/aep-command.js';
import { changePreferences } from '../../data/preferences.js';
import { formatNumber, formatSeconds, joinParts, sentence, visible } from '../../lib/format.js';
import { Button } from '../../ui/button.js';
import { usePoll, useRefusals } from './poll.js';

const COLLAPSED_ROWS = 4;
const ROLES = { emitter: 'Emitter', consumer: 'Consumer', both: 'Both' };

export function Panels({ isPaused }: { isPaused: boolean }) {
  const { connections = [], total = 0 } = usePoll('GET /api/connections', isPaused) ?? {};
  const refusals = useRefusals(isPaused);
  if (connections.length === 0 && refusals.length === 0) return null;

  const clear = (): void => changePreferences({ refusalsClearedAt: refusals[0]?.at ?? 0 });
  return (
    <>
      <Panel
        title="Connected"
        total={total}
        rows={connections.map((peer) => (
          <Peer key={peer.id} peer={peer} />
        ))}
      />
      <Panel
        title="Not accepted"
        total={refusals.length}
        rows={refusals.map((refusal) => (
          <Refusal refusal={refusal} />
        ))}
      >
        <Button variant="ghost" onClick={clear}>
          Clear
        </Button>
      </Panel>
      <header class="events-heading inline">
        <h2>Accepted</h2>
      </header>
    </>
  );
}

interface PanelProps {
  readonly title: string;
  readonly total: number;
  readonly rows: readonly ComponentChildren[];
  readonly children?: ComponentChildren;
}

function Panel({ title, total, rows, children }: PanelProps) {
  const [showsAll, setShowsAll] = useState(false);
  if (rows.length === 0) return null;
  return (
    <section aria-label={title}>
      <header class="events-heading inline">
        <h2>{title}</h2>
        <span class="dim">{formatNumber(total)}</span>
        {rows.length > COLLAPSED_ROWS && (
          <Button variant="ghost" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? 'Show fewer' : `Show ${rows.length - COLLAPSED_ROWS} more`}
          </Button>
        )}
        {children}
      </header>
      <ul class="events-panel">{showsAll ? rows : rows.slice(0, COLLAPSED_ROWS)}</ul>
    </section>
  );
}

function Refusal({ refusal }: { refusal: IgnoredTotal }) {
  const { at, sender, origin, unit, count, reason, example, remedy } = refusal;
  const summary = `${formatCount(count, unit)} ${reason}`;
  return (
    <li>
      <time class="dim">{formatSeconds(at)}</time>
      <div>
        {/* Without a remedy, nothing was necessarily lost. */}
        <p class={remedy === null ? undefined : 'bad'}>{sentence(remedy ?? summary)}</p>
        <p class="small dim">
          {visible(
            joinParts([remedy !== null && summary, example, origin, describeSender(sender)]),
          )}
        </p>
      </div>
    </li>
  );
}

function describeSender(sender: string): string | undefined {
  if (sender === 'unknown') return undefined;
  return sender === 'anonymous' ? 'no token' : `as ${sender}`;
}

function describeBacklog({ isBehind, queuedBytes }: ConnectedPeer): string {
  if (isBehind) return 'catching up from the history';
  return queuedBytes === 0 ? 'no backlog' : `${formatBytes(queuedBytes)} behind`;
}

function Peer({ peer }: { peer: ConnectedPeer }) {
  const { role, origin, sender, accepts, subscriptions, dropped } = peer;
  const obstacle = role === 'consumer' ? undefined : findObstacle(peer);
  return (
    <li>
      <span class="dim">{ROLES[role]}</span>
      <div>
        <p>
          {visible(origin)} <span class="small dim">{describeSender(sender)}</span>
        </p>
        {role !== 'consumer' && (
          <p class="small dim">
            {accepts.length === 0
              ? 'Accepts no commands, since its hello lists none in capabilities.control.accepts'
              : visible(`Accepts ${accepts.join(', ')}`)}
          </p>
        )}
        {obstacle !== undefined && <p class="small ask">{obstacle}</p>}
        {role !== 'emitter' && (
          <p class={dropped > 0 ? 'small ask' : 'small dim'}>
            {joinParts([
              formatCount(subscriptions, 'subscription'),
              describeBacklog(peer),
              dropped > 0 && `${formatCount(dropped, 'Event')} deleted before it read them`,
            ])}
          </p>
        )}
      </div>
    </li>
  );
}

/** Says why an emitter can't be sent the commands that it accepts (AEP-0004 §4). */
function findObstacle({ accepts, authenticated, claims }: ConnectedPeer): string | undefined {
  if (accepts.length === 0) return undefined;
  const unknown = accepts.find((type) => !isCommand(type));
  if (unknown !== undefined) {
    return `${visible(unknown)} isn’t a command. Use control.attention.respond, control.cancel, control.pause, control.resume or x.VENDOR.control.NAME`;
  }
  if (!authenticated) {
    return `It can’t receive commands without a token. Run “${aep.value} access create-token NAME --scope emit”, and connect with the header “Authorization: Bearer TOKEN”`;
  }
  return claims === 0
    ? 'It can’t receive commands until it sends an Event of an open session over this connection'
    : undefined;
}
