import { launch } from '@aepkit/testkit';

import { recipeFile, SAMPLE_EVENT } from './recipes.js';

const TOKEN = 'a-token-for-the-recipes';

/** The server of a recipe. `await using` stops it. */
export interface RecipeServer extends AsyncDisposable {
  /** Sends an Event. Returns the status. */
  send(): Promise<number>;
  /** Returns the stream of all stored Events. */
  read(): Promise<string>;
}

/**
 * Starts a recipe on a free port.
 *
 * @param runtime program and its first arguments. Default: this Node
 */
export async function startRecipe(
  lab: string,
  name: string,
  [program = process.execPath, ...args]: readonly string[] = [],
): Promise<RecipeServer> {
  const server = launch(program, {
    args: [...args, recipeFile(lab, name)],
    env: { PORT: '0', AEP_TOKEN: TOKEN, NO_COLOR: '1', FORCE_COLOR: undefined, HOME: lab },
  });
  const [, port = ''] = await server.output(/^(\d+)\n/);
  const url = `http://127.0.0.1:${port}/aep`;
  const authorization = `Bearer ${TOKEN}`;
  return {
    async send() {
      const headers = {
        authorization,
        'aep-version': '0.1',
        'content-type': 'application/json',
      };
      return (await fetch(`${url}/events`, { method: 'POST', headers, body: SAMPLE_EVENT })).status;
    },
    async read() {
      return (await fetch(`${url}/stream?from=all&live=0`, { headers: { authorization } })).text();
    },
    async [Symbol.asyncDispose]() {
      await server.stop('SIGKILL');
    },
  };
}
