import { definePlugin } from '@aepkit/plugin';

import { createEngine, openToyLog } from './index.js';

export default definePlugin({
  name: 'toy',
  store: { schemes: ['toy'], open: () => openToyLog(createEngine()) },
});
