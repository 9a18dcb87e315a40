import type { KnownAgent, Session, SettingState, Turn } from '@aepkit/model/api';

import type { SessionRequest } from '../../../src/data/live.js';

/** The time at which every test starts. */
export const NOW = Date.UTC(2026, 0, 15, 12);

let lastSessionId = 0;
let lastAskerId = 0;

/** Gives the next requests a new session, because the page answers each request only once. */
export function nextAsker(): number {
  lastAskerId += 1;
  return lastAskerId;
}

export function buildAgent(overrides: Partial<KnownAgent> = {}): KnownAgent {
  return {
    agent: 'claude-code',
    title: 'Claude Code',
    limits: [],
    answers: 'on',
    heldRequests: {},
    canStop: true,
    ...overrides,
  };
}

export function buildTurn(number: number, outcome: Turn['outcome'] = 'working'): Turn {
  return { number, outcome, startedAt: NOW, prompt: null, answer: null, error: null } as Turn;
}

/** Returns a session in its third turn. Each gets a new id, because the page keeps drafts by id. */
export function buildSession(overrides: Partial<Session> = {}): Session {
  lastSessionId += 1;
  return {
    sessionId: lastSessionId,
    session: 'abc',
    agent: 'claude-code',
    sender: 'owner',
    name: 'shop',
    folder: '/code/shop',
    project: null,
    outcome: null,
    tests: null,
    changedFiles: 0,
    seenAt: 0,
    pinned: false,
    state: 'working',
    inferred: false,
    since: NOW,
    startedAt: NOW,
    lastAt: NOW,
    turn: buildTurn(3),
    turns: 3,
    calls: 0,
    doing: null,
    lastCommand: null,
    openRequests: 0,
    ...overrides,
  } as Session;
}

export const ALLOW_OR_DENY = [
  { id: 'allow', label: 'Allow' },
  { id: 'deny', label: 'Deny' },
];

/** Returns an open request to run `make`, which aepkit can decide. */
export function buildRequest(overrides: Partial<SessionRequest> = {}): SessionRequest {
  return {
    sessionId: lastAskerId,
    session: 'abc',
    event: 'asked',
    agent: 'claude-code',
    name: 'shop',
    kind: 'permission',
    tool: 'Bash',
    text: 'make',
    command: 'make',
    payload: { prompt: 'make', options: ALLOW_OR_DENY },
    reason: null,
    failedBefore: null,
    respondVia: 'control',
    outcome: 'open',
    askedAt: NOW,
    expiresAt: null,
    settledAt: null,
    decision: null,
    decidedBy: null,
    decidedVia: null,
    approver: null,
    ...overrides,
  } as SessionRequest;
}

export function buildSetting(
  value: SettingState['value'],
  overrides: Partial<SettingState> = {},
): SettingState {
  return { value, origin: 'file', isSecret: false, help: '', ...overrides };
}
