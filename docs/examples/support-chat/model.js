// Your own model, on any OpenAI-compatible server, or else the scripted one.
import { createOpenAICompatible } from '@ai-sdk/openai-compatible';

import { scriptedModel } from './scripted-model.js';

const { MODEL_URL: baseURL, MODEL_NAME: name, MODEL_API_KEY: apiKey } = process.env;

export const model = baseURL || name || apiKey ? createOwnModel() : scriptedModel;

function createOwnModel() {
  if (!baseURL || !name) exit('To use your own model, set both MODEL_URL and MODEL_NAME.');
  // Errors quote the URL, so it mustn't have a password or a query.
  if (!URL.canParse(baseURL) || !/^https?:\/\/[^\s@?#]+$/.test(baseURL)) {
    exit('MODEL_URL must look like http://127.0.0.1:11434/v1. A key goes in MODEL_API_KEY.');
  }
  if (apiKey && /[^!-~]/.test(apiKey)) exit('MODEL_API_KEY must be ASCII, with no whitespace.');

  const provider = createOpenAICompatible({ name: 'own', baseURL, apiKey, includeUsage: true });
  return provider(name);
}

function exit(message) {
  console.error(message);
  process.exit(1);
}

/** Any response will do, since this only asks whether the server is there. */
export async function warnIfModelIsDown() {
  if (!baseURL) return;
  try {
    await fetch(baseURL, { method: 'HEAD', signal: AbortSignal.timeout(5000) });
  } catch {
    console.error(`Can't reach the model's server at ${baseURL}. Start it, or check MODEL_URL.`);
  }
}

/** Prints only the message: the rest has the whole chat. A server may quote a refused key. */
export function printError({ error }) {
  const message = String(error?.message ?? error);
  console.error(apiKey ? message.replaceAll(apiKey, '[MODEL_API_KEY]') : message);
}
