import { expect, it } from 'vitest';

import { type Principal, senderOf } from '../src/index.js';
import { emitsAs, isTrusted } from '../src/principal.js';

const CALLER: Principal = { name: 'owner', scopes: new Set(['emit']), authenticated: true };

it.for<[Partial<Principal>, string]>([
  [{}, 'local:agents'],
  [{ name: 'a-new-plugin', sender: 'owner' }, 'local:agents'],
  [{ isHook: true }, 'owner'],
])('a caller with %j acts for the owner, and its Events come from %s', ([members, sender]) => {
  const caller = { ...CALLER, ...members };
  expect([senderOf(caller), emitsAs(caller)]).toEqual(['owner', sender]);
});

it('only the owner, their programs and tokens are trusted', () => {
  const trusted = ['owner', 'local:agents', 'kim-laptop'];
  const others = ['anonymous', 'anonymous@kim-laptop', 'unknown', 'plugin:follow', 'new:kind', ''];
  expect([...trusted, ...others].filter(isTrusted)).toEqual(trusted);
});
