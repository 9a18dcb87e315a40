import { AGENTS } from '../src/index.js';

/** Events of one hook call, as JSON. */
export async function eventsOf(agent: string, payload: unknown): Promise<string[]> {
  const loaded = await AGENTS.get(agent)?.();
  if (loaded === undefined) {
    throw new Error(`unknown agent; known are ${[...AGENTS.keys()].join(', ')}`);
  }
  return loaded.adapter
    .create({ host: 'laptop' })
    .handle(payload)
    .map(({ json }) => json);
}
