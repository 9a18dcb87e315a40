// The bindings don't depend on attr-match, so this is where they meet the real one.
import { compileFilter } from '@aepkit/attr-match';
import { type SourceQuery, streamEvents } from '@aepkit/binding-sse';
import { expect, it, vi } from 'vitest';

async function request(query: string) {
  const onError = vi.fn();
  function source({ filter = { type: 'a*' } }: SourceQuery) {
    compileFilter(filter);
    return [];
  }
  const url = `http://localhost/stream${query}`;
  const response = await streamEvents(new Request(url), source, { applies: ['filter'], onError });
  return { response, onError };
}

it("a consumer's bad filter gets a 400 that says what's wrong", async () => {
  const { response, onError } = await request('?filter={"agent":"a*"}');
  expect([response.status, response.headers.get('retry-after')]).toEqual([400, null]);
  expect(await response.json()).toEqual({
    error: 'invalid-filter',
    detail: expect.stringContaining('$.agent'),
  });
  expect(onError).not.toHaveBeenCalled();
});

it("the app's own bad filter goes to onError", async () => {
  const { response, onError } = await request('');
  expect(response.status).toBe(503);
  expect(onError).toHaveBeenCalledOnce();
});
