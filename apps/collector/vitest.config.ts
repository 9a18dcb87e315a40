import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'collector', expect: { poll: { timeout: 20_000 } }, setupFiles: ['../../scripts/vitest-setup.mjs', '../../scripts/vitest-home.mjs'], testTimeout: 60_000, hookTimeout: 120_000, include: ['test/**/*.test.ts'] } });
