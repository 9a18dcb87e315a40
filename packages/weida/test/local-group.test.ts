import { describe, expect, it } from 'vitest';

import { belongsToGroup, type LocalGroup } from '../src/transport/local-group.js';

const TOKEN = Uint8Array.from({ length: 16 }, (_, i) => i);

describe('a local group', () => {
  const group: LocalGroup = { token: TOKEN, credentials: { user: 1000, pid: 7 }, live: true };
  const other = TOKEN.map((octet, i) => (i === 15 ? octet ^ 1 : octet));

  it('connection belongs to a group if token and user match [W-034, W-035, W-036, W-040]', () => {
    expect(belongsToGroup(TOKEN, { user: 1000, pid: 7 }, group)).toBe(true);
    expect(belongsToGroup(other, { user: 1000, pid: 7 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN.subarray(0, 15), { user: 1000, pid: 7 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: 1001, pid: 7 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: '1000', pid: 7 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: 1000, pid: 8 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: 1000 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: 'S-1' }, { ...group, credentials: { user: 'S-1' } })).toBe(
      true,
    );
  });

  it('group is invalid after its control connection has closed [W-037, W-038]', () => {
    expect(belongsToGroup(TOKEN, group.credentials, { ...group, live: false })).toBe(false);
    expect(belongsToGroup(TOKEN, group.credentials, undefined)).toBe(false);
  });

  it('process id alone never identifies a peer [W-025]', () => {
    expect(belongsToGroup(other, { user: 1001, pid: 7 }, group)).toBe(false);
    expect(belongsToGroup(TOKEN, { user: 1001, pid: 7 }, group)).toBe(false);
  });
});

it('invalid tokens and peers without a user belong to no group [W-034, W-035]', () => {
  const group = { token: new Uint8Array(16), credentials: { user: 1 }, live: true };
  expect(belongsToGroup(new Uint8Array(16), { user: 1 }, group)).toBe(true);
  expect(
    belongsToGroup(new Uint8Array(0), { user: 1 }, { ...group, token: new Uint8Array(0) }),
  ).toBe(false);
  const nobody = {} as { user: number };
  expect(belongsToGroup(new Uint8Array(16), nobody, { ...group, credentials: nobody })).toBe(false);
});
