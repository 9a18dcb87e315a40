import { expect, it, vi } from 'vitest';

import { parseEmbedded } from '../../src/otlp/genai/read-texts.js';

it.each(['{"a":1}', '\n [1]', '"text"', 'true', 'false\n', '0', ' -1.5E+3 '])(
  'parses the embedded JSON %j',
  (text) => expect(parseEmbedded(text)).toEqual(JSON.parse(text)),
);

it.each(['', 'It has shipped.', 'true story', '1 line', '- item'])(
  'keeps the text %j without trying to parse it',
  (text) => {
    using parse = vi.spyOn(JSON, 'parse');
    expect(parseEmbedded(text)).toBe(text);
    expect(parse).not.toHaveBeenCalled();
  },
);
