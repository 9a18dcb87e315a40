// Finds the current user's monitor, and checks that it's the one that wrote the agent key.
import { randomUUID } from 'node:crypto';

import { ignoreErrors, ownString } from '@aepkit/utils';
import { errorCode, readPrivateFileSync, resolveHookFolder } from '@aepkit/utils/files';
import { resolveBelow, responseObject } from '@aepkit/utils/http';

import { type AgentKey, agentKeyFile, createProof, PROOF_PATH } from './agent-key.js';
import type { Proof } from './post-sync.js';

const MAX_KEY_BYTES = 4096;
const PROOF_TIMEOUT_MS = 5000;
const NO_MONITOR =
  'no monitor is running for this user. Start it: aep. If it has its own data folder, set AEP_DATA for this program. For another endpoint, set AEP_URL and AEP_TOKEN';

/** The key file that last led to a monitor. An app may create an emitter for each request. */
let provenKeyFile: string | undefined;

const findKeyFile = (): string => agentKeyFile(resolveHookFolder(process.env.AEP_DATA));

/** Whether this process has ever reached the monitor. */
export function hasFoundLocalMonitor(): boolean {
  return provenKeyFile !== undefined && provenKeyFile === findKeyFile();
}

/** Errors from here are shown to users, so they must not contain secrets. */
export async function discoverLocalMonitor(): Promise<AgentKey> {
  const { proof, ...key } = findUnprovenMonitor();
  if (!(await verifyMonitor(proof))) throw new Error(NO_MONITOR);
  provenKeyFile = findKeyFile();
  return key;
}

/** Returns the monitor that has left a key, and how to check that it still has its port. */
export function findUnprovenMonitor(): AgentKey & { readonly proof: Proof } {
  const { AEP_URL: url = '' } = process.env;
  const key = readKey();
  if (url !== '' && !isSameMonitor(url, key?.url)) {
    throw new Error(
      'AEP_URL does not point to your running monitor, so this program needs AEP_TOKEN. The owner of that server creates one: aep access create-token NAME --scope emit',
    );
  }
  if (key === undefined) throw new Error(NO_MONITOR);
  const nonce = randomUUID();
  const proofUrl = `${resolveBelow(key.url, PROOF_PATH)}?nonce=${nonce}`;
  return { ...key, proof: { url: proofUrl, expected: createProof(key.token, nonce) } };
}

/** Returns undefined if no monitor has left a key. */
function readKey(): AgentKey | undefined {
  let text = '';
  try {
    text = readPrivateFileSync(findKeyFile(), MAX_KEY_BYTES);
  } catch (error) {
    // A power cut can leave the file full of zeros.
    if (!['ENOENT', 'not-utf8'].includes(errorCode(error) ?? '')) throw error;
  }

  const key: unknown = ignoreErrors(() => JSON.parse(text) as unknown);
  const url = ownString(key, 'url');
  const token = ownString(key, 'token');
  return url === undefined || token === undefined || !URL.canParse(url)
    ? undefined
    : { url, token };
}

function isSameMonitor(configuredUrl: string, keyUrl: string | undefined): boolean {
  const origin = URL.parse(configuredUrl)?.origin.replace('//localhost:', '//127.0.0.1:');
  return keyUrl !== undefined && origin === URL.parse(keyUrl)?.origin;
}

async function verifyMonitor({ url, expected }: Proof): Promise<boolean> {
  try {
    const response = await fetch(url, {
      redirect: 'error',
      signal: AbortSignal.timeout(PROOF_TIMEOUT_MS),
    });
    return ownString(await responseObject(response), 'proof') === expected;
  } catch {
    return false;
  }
}
