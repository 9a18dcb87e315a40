import { expect, it } from 'vitest';

import { responseObject, responseText } from '../src/http.js';

/** A response that arrives byte by byte. */
function slowly(text: string): Response {
  const bytes = new TextEncoder().encode(text);
  let at = 0;
  return new Response(
    new ReadableStream({
      pull(controller) {
        if (at === bytes.length) controller.close();
        else controller.enqueue(bytes.subarray(at, ++at));
      },
    }),
  );
}

it('responseText joins characters that were split', async () => {
  expect(await responseText(slowly('zwölf 漢 👍'), 100)).toBe('zwölf 漢 👍');
  expect(await responseText(new Response(null), 0)).toBe('');
});

it('responseText returns nothing for a body above the limit', async () => {
  expect(await responseText(slowly('12345'), 5)).toBe('12345');
  expect(await responseText(slowly('12345'), 4)).toBeUndefined();
});

it('responseObject reads a JSON object, and returns an empty one for anything else', async () => {
  expect(await responseObject(slowly('{"error":"x"}'))).toEqual({ error: 'x' });
  for (const text of ['', 'hello', 'null', '"x"', `{"a":"${'x'.repeat(70_000)}"}`]) {
    expect(await responseObject(new Response(text))).toEqual({});
  }
  expect(
    await responseObject(
      new Response(
        new ReadableStream({ start: (controller) => controller.error(new Error('cut')) }),
      ),
    ),
  ).toEqual({});
});
