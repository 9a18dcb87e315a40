import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'emitter', isolate: false, expect: { poll: { timeout: 20_000 } }, setupFiles: ['../../scripts/vitest-setup.mjs'], include: ['test/**/*.test.ts'], testTimeout: 60_000 } });
