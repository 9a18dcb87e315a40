// @vitest-environment happy-dom
import { fireEvent } from '@testing-library/dom';
import type { ComponentType } from 'preact';
import { expect } from 'vitest';

import { lazy } from '../../src/ui/lazy.js';
import { HoldKeys, useTypeAhead } from '../../src/ui/type-ahead.js';
import { it, pageText, settle, show } from './support/fixtures.js';

const Field = () => JSON.stringify(useTypeAhead());
const isHeld = (key: string, ctrlKey = false) =>
  !fireEvent.keyDown(document.body, { key, ctrlKey });

it('a field gets the keys that were typed while it loaded, and only once', async () => {
  const code = Promise.withResolvers<ComponentType>();
  const Lazy = lazy(() => code.promise, HoldKeys);
  await show(Lazy, {});
  expect(['A', ' ', 'x', 'Backspace', '2', 'Enter'].every((key) => isHeld(key))).toBe(true);
  expect([isHeld('Escape'), isHeld('r', true)]).toEqual([false, false]);
  code.resolve(Field);
  await settle();
  expect([JSON.parse(pageText()), isHeld('a')]).toEqual([{ text: 'A 2', hasEnter: true }, false]);

  await show(Field, {});
  expect(JSON.parse(pageText())).toEqual({ text: '', hasEnter: false });
});

it('no key is held once loading has failed', async () => {
  await show(
    lazy(() => Promise.reject(new Error('offline')), HoldKeys),
    {},
  );
  expect(isHeld('a')).toBe(false);
});
