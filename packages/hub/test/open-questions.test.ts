import { sealStored } from '@aepkit/envelope/internal';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { storedEvent } from '../src/durable/stored-event.js';
import { memoryLog } from '../src/index.js';
import { OpenQuestions } from '../src/open-questions.js';

it.each(['attention.', String.raw`\u0061ttention\u002e`])(
  "of another replica's Events, only a question is parsed, with its type as %s",
  async (spelling) => {
    const { json } = buildWire({ type: 'attention.requested', id: 'q', session: 's' });
    const parse = vi.fn();
    const events = [
      sealStored(buildWire().json, undefined, parse),
      storedEvent(json.replace('attention.', spelling)),
    ];
    const questions = new OpenQuestions(memoryLog());
    questions.observe({ events, admissions: ['admitted', 'admitted'], offset: 2 });
    expect(await questions.find('s', 'q')).toHaveLength(1);
    expect(parse).not.toHaveBeenCalled();
  },
);
