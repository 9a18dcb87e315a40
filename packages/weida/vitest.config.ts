import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'weida', setupFiles: ['../../scripts/vitest-setup.mjs'], testTimeout: 60_000, include: ['test/**/*.test.ts'] } });
