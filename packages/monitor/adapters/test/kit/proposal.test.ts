import { expect, it } from 'vitest';

import { proposeInput } from '../../src/kit/preview/proposal.js';

it('a proposal shows all members of an input, except those that its view hides', () => {
  const input = { plan: 'Move', file: 'plan.md', extra: 'Surprise' };
  const shown = JSON.stringify(
    proposeInput(input, 'Move', { type: 'plan', text: 'plan', hidden: ['file'] }),
  );
  expect(shown).toContain('Surprise');
  expect(shown).not.toContain('plan.md');
});
