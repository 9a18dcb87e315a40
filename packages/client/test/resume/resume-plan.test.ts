import { describe, expect, it } from 'vitest';

import { type ResumeOptions, resumePlan } from '../../src/resume/resume-plan.js';

const position = (session: string, seq = 1) => ({ session, epoch: 0, seq });

/** The requests as `resume`, the positions, and whether sessions may be missing. */
const plan = (options: Partial<ResumeOptions>) =>
  resumePlan({ resuming: false, positions: [], ...options }).map(
    ({ resume, positions, unlisted }) => {
      const named = positions.map(({ session, seq }) => `${session}:${seq}`).join();
      return `${resume}(${named})${unlisted ? ' unlisted' : ''}`;
    },
  );

describe('resumePlan', () => {
  it('resumePlan starts as the caller wants', () => {
    expect(plan({})).toEqual(['live()']);
    expect(plan({ from: [] })).toEqual(['live()']);
    expect(plan({ from: 'all' })).toEqual(['all()', 'live() unlisted']);
    expect(plan({ from: [position('a')] })).toEqual(['positions(a:1)', 'all()', 'live() unlisted']);
  });

  it('resumePlan names positions if it has one for each wanted session, and otherwise asks for everything [B-043]', () => {
    const state = { resuming: true, positions: [position('b'), position('a'), position('c')] };
    expect(plan({ ...state, sessions: new Set(['a', 'b']) })).toEqual([
      'positions(a:1,b:1)',
      'all()',
      'live() unlisted',
    ]);
    expect(plan({ ...state, sessions: new Set(['a', 'new']) })).toEqual([
      'all()',
      'positions(a:1) unlisted',
      'live() unlisted',
    ]);
  });

  it('resumePlan asks for everything if all sessions are wanted, because one may have started meanwhile [B-217]', () => {
    expect(plan({ resuming: true, positions: [position('a')] })).toEqual([
      'all()',
      'positions(a:1) unlisted',
      'live() unlisted',
    ]);
    expect(plan({ resuming: true })).toEqual(['all()', 'live() unlisted']);
    expect(plan({ resuming: true, positions: [position('a')], prefer: 'positions' })).toEqual([
      'positions(a:1) unlisted',
      'live() unlisted',
    ]);
  });

  it('resumePlan leaves out requests that the endpoint rejects or that are not useful [B-108]', () => {
    expect(plan({ resuming: true, positions: [position('a')], all: false })).toEqual([
      'positions(a:1) unlisted',
      'live() unlisted',
    ]);
    expect(plan({ from: 'all', live: false })).toEqual(['all()']);
    expect(plan({ from: [position('a')], live: false, all: false })).toEqual(['positions(a:1)']);
  });

  it('resumePlan falls back to everything if not all positions fit, then to those that fit', () => {
    const from = [position('a'), position('b'), position('c')];
    const fitting = (count: number) => plan({ from, fit: () => count });
    expect(fitting(3)).toEqual(['positions(a:1,b:1,c:1)', 'all()', 'live() unlisted']);
    expect(fitting(2)).toEqual(['all()', 'positions(a:1,b:1) unlisted', 'live() unlisted']);
    expect(fitting(0)).toEqual(['all()', 'live() unlisted']);
  });

  it('resumePlan copies only session, epoch and seq of a position', () => {
    const saved = { source: 'aep://secret', ...position('a') };
    const asked: unknown[] = [];
    const [way] = resumePlan({
      resuming: false,
      positions: [],
      from: [saved],
      fit: (some) => asked.push(...some),
    });
    expect([way!.positions, asked]).toEqual([[position('a')], [position('a')]]);
  });
});
