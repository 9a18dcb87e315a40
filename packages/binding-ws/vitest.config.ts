import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'binding-ws', isolate: false, setupFiles: ['../../scripts/vitest-setup.mjs'], include: ['test/**/*.test.ts'] } });
