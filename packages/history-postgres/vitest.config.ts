import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'history-postgres', expect: { poll: { timeout: 20_000 } }, setupFiles: ['../../scripts/vitest-setup.mjs'], include: ['test/**/*.test.ts'], testTimeout: 120_000 } });
