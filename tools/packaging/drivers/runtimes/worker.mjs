import { createAep, respond } from './app.mjs';

export class Aep {
  #aep = createAep();

  fetch(request) {
    return this.#aep.fetch(request);
  }
}

export default {
  fetch(request, env, context) {
    return new URL(request.url).pathname.startsWith('/aep/')
      ? env.AEP.getByName('main').fetch(request)
      : respond(request, env, context);
  },
};
