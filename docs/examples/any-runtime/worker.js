// For Cloudflare, with a Durable Object for each user. Wrangler needs Node.js 22.19 or later.
import { DurableObject } from 'cloudflare:workers';

import { createApp, login } from './app.js';

export class Aep extends DurableObject {
  #app = createApp(this.ctx).app;

  fetch(request) {
    return this.#app.fetch(request);
  }
}

export default {
  async fetch(request, env) {
    const user = await login(request);
    return env.AEP.getByName(user?.name ?? 'anonymous').fetch(request);
  },
};
