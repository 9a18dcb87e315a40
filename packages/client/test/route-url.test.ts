import { expect, it, onTestFinished, vi } from 'vitest';

import { routeUrl } from '../src/route-url.js';

it.each([
  ['http://h:1', 'http://h:1/stream'],
  ['https://h/aep', 'https://h/aep/stream'],
  ['https://h/aep/?tenant=a#top', 'https://h/aep/stream?tenant=a'],
  ['wss://h/aep/socket', 'https://h/aep/stream'],
  ['http://h/events', 'http://h/stream'],
  ['http://h/events/', 'http://h/events/stream'],
])('the stream of %s is %s', (base, expected) => {
  expect(routeUrl(base, 'stream').href).toBe(expected);
});

it('endpoints replace the usual paths', () => {
  const endpoints = { events: 'in', socket: 'ws://other/ws' };
  expect(routeUrl('http://h/aep', 'events', endpoints).href).toBe('http://h/aep/in');
  expect(routeUrl('http://h/aep', 'socket', endpoints).href).toBe('http://other/ws');
});

it.each(['h:8787', '/events', 'http://me:secret@h'])('%s is rejected as a base URL', (base) => {
  expect(() => routeUrl(base, 'events')).toThrow(TypeError);
});

it('a path is resolved against the page, and refused anywhere else', () => {
  expect(() => routeUrl('/api/aep', 'stream')).toThrow(/only works in a page/);
  vi.stubGlobal('location', new URL('https://app.test/runs/7?tab=1'));
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(routeUrl('/api/aep', 'stream').href).toBe('https://app.test/api/aep/stream');
  vi.stubGlobal('document', { baseURI: 'https://app.test/base/' });
  expect(routeUrl('./aep', 'events').href).toBe('https://app.test/base/aep/events');
  expect(() => routeUrl('aep.example.com', 'events')).toThrow(TypeError);
});
