import { describe, expect, it } from 'vitest';

import { parseContentType } from '../src/content-headers.js';

describe('parseContentType', () => {
  it.each([
    ['application/json', 'single'],
    ['application/x-ndjson', 'batch'],
    ['APPLICATION/JSON', 'single'],
    ['Application/X-NDJSON', 'batch'],
    ['application/json; charset=utf-8', 'single'],
    ['application/json;charset=UTF-8', 'single'],
    ['application/json ; Charset="utf-8"', 'single'],
    ['application/json; charset="ut\\f-8"', 'single'],
    ['application/json; profile="a;charset=latin1"', 'single'],
    ['application/json; q', 'single'],
    ['application/json;', 'single'],
    [' application/x-ndjson\t; v=1', 'batch'],
  ])('parseContentType reads %j as %s', (header, shape) => {
    expect(parseContentType(header)).toBe(shape);
  });

  it.each([
    [undefined],
    [''],
    ['text/plain'],
    ['application/jsonl'],
    ['application/ndjson'],
    ['application/json+x'],
    ['application/aep+json'],
    ['application/json, application/json'],
    ['application/json; charset=latin1'],
    ['application/json; charset=utf-16'],
    ['application/json; charset=utf-8; charset=latin1'],
    ['application/x-ndjson; charset="iso-8859-1"'],
    ['application/json; charset='],
    ['"application/json"'],
    ['multipart/form-data; boundary=x'],
  ])('parseContentType rejects %j with 415 and lists the supported types [B-029]', (header) => {
    const error = {
      status: 415,
      code: 'unsupported-media-type',
      headers: { accept: 'application/json, application/x-ndjson' },
    };
    expect(() => parseContentType(header)).toThrow(expect.objectContaining(error) as Error);
  });
});
