import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'collector', expect: { poll: { timeout: 20_000 } }, setupFiles: ['../../scripts/vitest-setup.mjs', 'test/scratch-home.ts'], testTimeout: 60_000, hookTimeout: 120_000, include: ['test/**/*.test.ts'] } });
