import { defineAdapter } from '../src/index.js';

export const adapter = defineAdapter({
  agent: 'my-agent',
  hooks: {
    Prompt: (call) => ({
      type: 'run.started',
      data: { trigger: 'user', prompt: call.text('prompt') },
    }),
    Done: () => ({ type: 'run.finished', data: {} }),
  },
});
const mine = adapter.create({ host: 'laptop' });
export const onHook = (body: string): string[] =>
  mine.handle(JSON.parse(body)).map(({ json }) => json);
