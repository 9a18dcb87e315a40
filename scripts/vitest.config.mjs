import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { name: 'structure', include: ['test/*.test.mjs'], testTimeout: 60_000 } });
