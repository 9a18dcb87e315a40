import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { findProgram } from './tutorial.mjs';

it.each([
  ['Set up', 'app.js'],
  ['Write the agent', 'agent.js'],
  ['Add the server', 'server.js'],
  ['Follow the chat in the browser', 'chat.js'],
])('the section "%s" of the tutorial has all of %s', (heading, file) => {
  expect(findProgram(heading)).toBe(readFileSync(new URL(`../${file}`, import.meta.url), 'utf8'));
});
