import { expect, it } from 'vitest';

import { nameDecision } from '../../src/activity/index.js';

it.each(['Bash', 'ExitPlanMode'])(
  'a "No" to %s in the terminal has a neutral label, since it may have been Esc',
  (tool) => {
    const name = (decision: string, decidedVia: string) =>
      nameDecision({ decision, tool, decidedVia });
    expect(name('deny', 'oob').label).toMatch(/^Not /);
    expect(name('deny', 'control').label).not.toMatch(/^Not /);
    expect(name('allow', 'oob')).toEqual(name('allow', 'control'));
  },
);
