import type { Principal, Scope } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { buildWire, type EventOverrides } from '@aepkit/testkit';

import type { PeerConnection, Router } from '../../src/index.js';

export function principal(
  name = 'tester',
  scopes: readonly Scope[] = ['emit', 'observe', 'control'],
  authenticated = true,
): Principal {
  return { name, scopes: new Set(scopes), authenticated };
}

export const EVERYBODY: Principal = principal();
export const NOBODY: Principal = principal('anonymous', ['emit', 'observe'], false);

export const CORE = [
  'control.attention.respond',
  'control.cancel',
  'control.pause',
  'control.resume',
] as const;

/** A peer that remembers the commands it gets. */
export interface TestPeer extends PeerConnection {
  readonly got: WireEvent[];
  /** Whether it takes commands, refuses them, or throws in `send`. */
  behave: 'take' | 'full' | 'throw';
}

let count = 0;

export function peer(overrides: Partial<PeerConnection> = {}): TestPeer {
  const self: TestPeer = {
    id: `p${String(++count)}`,
    principal: EVERYBODY,
    role: 'emitter',
    agent: 'a1',
    capabilities: { control: { accepts: CORE } },
    ...overrides,
    got: [],
    behave: 'take',
    canSend: () => self.behave !== 'full',
    send(command) {
      if (self.behave === 'throw') throw new Error('reset');
      self.got.push(command);
    },
  };
  return self;
}

/** Routes a command, and delivers it as if it had been stored. */
export function hand(router: Router, command: WireEvent, from: PeerConnection, owner?: string) {
  const result = router.route(command, from, owner);
  if (result.type === 'refused') return result;
  result.deliver();
  return { type: 'handed', connection: result.connection };
}

export function commandOf(overrides: EventOverrides = {}): WireEvent {
  return buildWire({
    type: 'control.pause',
    source: 'aep://desk/agent/desk',
    agent: 'desk',
    seq: undefined,
    data: undefined,
    ...overrides,
  });
}

export function requestOf(
  data: Record<string, unknown>,
  overrides: EventOverrides = {},
): WireEvent {
  return buildWire({
    type: 'attention.requested',
    severity: 'notice',
    capture: 'redacted',
    data: { prompt: 'May I?', ...data },
    ...overrides,
  });
}
