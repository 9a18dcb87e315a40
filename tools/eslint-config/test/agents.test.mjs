import { Linter } from 'eslint';
import { expect, it } from 'vitest';

import { agentRule } from '../src/agent-rule.mjs';

function lint(code) {
  const config = {
    languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } },
    plugins: { aepkit: { rules: { 'no-agent-names': agentRule } } },
    rules: { 'aepkit/no-agent-names': 'error' },
  };
  return new Linter().verify(code, config).map(({ messageId }) => messageId);
}

it.each([
  "agent === 'claude-code'",
  "agent === 'pi'",
  "import '@aepkit/adapters/codex'",
  'const isCodex = true',
  '`x.gemini-cli.${type}`',
  '/^x\\.opencode/',
  '<p>Start OpenCode again.</p>',
])('the linter rejects the name of an agent in %j', (code) => {
  expect(lint(code)).toEqual(['name']);
});

it('the linter accepts comments, and words that only look like an agent', () => {
  expect(lint("// As Codex does.\ndecline(query('cursor'), new Cursor(), Math.PI)")).toEqual([]);
});
