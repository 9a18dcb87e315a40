import { readNotices } from '@aepkit/endpoint/internal';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin } from '@aepkit/plugin';
import { warning } from '@aepkit/plugin/doctor';

import { API } from '../api/index.js';

/** Shows the owner `host.notices`, under `/api/notices` and in `aep doctor`. */
export const noticesPlugin = definePlugin({
  name: 'notices',
  needs: { api: API },
  async *doctor({ data }) {
    const notices = data === undefined ? [] : await readNotices(data);
    for (const { text, remedy } of notices) yield warning(text, remedy);
  },
  setup({ notices }, _values, { api }) {
    // Every page asks, so other callers get an empty list rather than an error.
    api(
      ROUTES['GET /api/notices'],
      (_input, { scopes }) => ({ notices: scopes.has('owner') ? notices.list() : [] }),
      { obeysSenders: true },
    );
    api(ROUTES['DELETE /api/notices/{id}'], async ({ id }) => {
      await notices.remove(id);
      return {};
    });
  },
});
