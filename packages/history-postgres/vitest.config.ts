import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'history-postgres', setupFiles: ['../../scripts/vitest-setup.mjs'], include: ['test/**/*.test.ts'], testTimeout: 120_000 } });
