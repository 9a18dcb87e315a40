import { parseEvent } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import { buildWire } from '@aepkit/testkit';
import { stringifyExactJson } from '@aepkit/utils';
import { describe, expect, it } from 'vitest';

import { outcomeJson } from '../../src/control/outcome-text.js';

const BIG = '123456789012345678901';

describe('output with --json', () => {
  it('output with --json has the ack of the agent with all digits of large integers', () => {
    const { event: ack } = parseEvent(
      buildWire({ type: 'control.accepted', cause: 'c1', data: undefined }).json.replace(
        /\}$/,
        `,"acmecount":${BIG}}`,
      ),
    );
    expect(outcomeJson('c1', 's1', { type: 'accepted', ack })).toMatch(
      new RegExp(
        `^\\{"command":"c1","session":"s1","result":"accepted","ack":\\{.*"acmecount":${BIG}\\}\\}$`,
      ),
    );
  });

  it('output with --json has a roster entry with all digits of large integers', () => {
    const entry = `{"session":"s1","control":{"accepts":[],"ack_window_ms":${BIG}},"emits":[1.5,-${BIG},null]}`;
    expect(stringifyExactJson(parseJson(entry, { bigints: true }))).toBe(entry);
  });
});
