import { defineConfig } from 'vitest/config';

export default defineConfig({
  resolve: { alias: { '@aepkit/subscription-model': new URL('./src/index.ts', import.meta.url).pathname } },
  test: { name: 'subscription-model', isolate: false, setupFiles: ['../../scripts/vitest-setup.mjs'], include: ['test/**/*.test.ts'] },
});
