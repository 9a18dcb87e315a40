// Agents can read their user's files, so the token on disk can't answer requests or change the
// endpoint. The full token stays in memory, for callers who prove they can write next to that file.
import { createSecret, proofNeeded } from '@aepkit/access';
import { takeWriteProof, WRITE_PROOF_HEADER, WRITE_PROOF_PATH } from '@aepkit/access/owner-token';
import { json } from '@aepkit/plugin';

import type { Router } from './router.js';

/** The owner's tokens, valid for one run. */
export interface Owner {
  /** Has all rights. */
  readonly token: string;
  /** Can emit and observe. */
  readonly limitedToken: string;
  /** Where `limitedToken` is written. */
  readonly file: string;
}

export function createOwner(file: string): Owner {
  return { token: createSecret(), limitedToken: createSecret(), file };
}

/** Adds the route that `proveOwner` calls. */
export function addWriteProofRoute({ route }: Router, { token, file }: Owner): void {
  route(WRITE_PROOF_PATH, ['POST'], 'observe', async (c, caller) => {
    const secret = c.req.header(WRITE_PROOF_HEADER) ?? '';
    const isProven = caller.needsProof === true && (await takeWriteProof(file, secret));
    if (!isProven) throw proofNeeded();
    return json({ token });
  });
}
