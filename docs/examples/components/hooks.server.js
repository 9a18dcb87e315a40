// For SvelteKit: save this as src/hooks.server.js.
import { building } from '$app/env';

import { getAep } from './lib/server/aep.js';

export async function init() {
  if (building) return;
  const { aep } = await getAep();
  process.once('sveltekit:shutdown', aep.close);
}
