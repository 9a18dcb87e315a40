import { describe, expect, it } from 'vitest';

import type * as resume from '../src/index.js';

describe('@aepkit/resume', () => {
  it('resume has exactly these item types and reasons', () => {
    const reasons: Record<resume.GapReason, true> = {
      exhausted: true,
      'not-stored': true,
      'not-listed': true,
    };
    const modes: Record<resume.ResumeMode, true> = { live: true, positions: true, all: true };
    const verdicts: Record<resume.Verdict, true> = {
      new: true,
      replaces: true,
      redelivered: true,
      duplicate: true,
    };
    const items: Record<resume.ResumeItem['type'], true> = {
      open: true,
      event: true,
      exhausted: true,
      gap: true,
      invalid: true,
      closed: true,
      rejected: true,
    };
    expect([reasons, modes, verdicts, items].map((words) => Object.keys(words).length)).toEqual([
      3, 3, 4, 7,
    ]);
  });
});
