// @vitest-environment happy-dom
import { LOCAL_PROGRAMS, OWNER } from '@aepkit/access/internal/principal';
import { screen } from '@testing-library/dom';
import { expect } from 'vitest';

import { loadPeople, PersonFilter } from '../../src/data/team.js';
import { FacetFilter } from '../../src/views/sessions/filter-menus.js';
import { it, pageText, show } from './support/fixtures.js';

it.for([
  { other: LOCAL_PROGRAMS, hasFilter: false },
  { other: 'kim-laptop', hasFilter: true },
])('the owner and $other need a person filter: $hasFilter', async (row, { monitor }) => {
  const names = [OWNER, row.other];
  const senders = names.map((sender) => ({ sender, person: null, sessions: 1 }));
  monitor.respond('GET /api/senders', { senders });
  await loadPeople(names);
  await show(PersonFilter, {});
  expect(screen.queryByLabelText('Show the sessions of') !== null).toBe(row.hasFilter);
});

it.for([
  { other: LOCAL_PROGRAMS, hasFilter: false },
  { other: 'kim', hasFilter: true },
])('lists of the owner and $other have a Person menu: $hasFilter', async ({ other, hasFilter }) => {
  const facets = { person: [OWNER, other].map((value) => ({ value, sessions: 1 })) } as never;
  await show(FacetFilter, { name: 'person', facets });
  expect(pageText().includes('Person')).toBe(hasFilter);
});
