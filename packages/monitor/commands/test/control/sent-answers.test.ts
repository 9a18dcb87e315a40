import { buildEvent } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { SentAnswers } from '../../src/control/sent-answers.js';

it("only an Event of the request's own session says what became of an answer", () => {
  fakeClock();
  const source = 'aep://host/agent/real';
  const answers = new SentAnswers(vi.fn());
  const resolved = (session: string) =>
    buildEvent({ type: 'attention.resolved', source, session, subject: 'a' });
  answers.add(buildEvent({ type: 'attention.requested', source, session: 's', id: 'a' }), {
    title: 'ls',
    answer: { option: 'allow' },
  });

  answers.push(resolved('other'), false);
  expect(answers.takeResults()).toEqual([]);
  answers.push(resolved('s'), true);
  expect(answers.takeResults()).toEqual([expect.stringContaining('Allowed')]);
});
