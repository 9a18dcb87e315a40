// Agents can read the files of their user. So the token in the file of the owner cannot answer
// agents or change the endpoint. The token that can is in memory, for callers who prove that they
// can write beside that file.
import { proofNeeded } from '@aepkit/access';
import {
  createOwnerToken,
  takeWriteProof,
  WRITE_PROOF_HEADER,
  WRITE_PROOF_PATH,
} from '@aepkit/access/owner-token';
import { json } from '@aepkit/plugin';

import type { Router } from './router.js';

/** The tokens of the owner for one run of an endpoint. */
export interface Owner {
  /** Has all rights. */
  readonly token: string;
  /** Can emit and observe. */
  readonly limitedToken: string;
  /** File for `limitedToken`. */
  readonly file: string;
}

/** Creates new tokens. It does not write the file. */
export function createOwner(file: string): Owner {
  return { token: createOwnerToken(), limitedToken: createOwnerToken(), file };
}

/** Adds the route that `proveOwner` of `@aepkit/access/owner-token` calls. */
export function addWriteProofRoute({ route }: Router, { token, file }: Owner): void {
  route(WRITE_PROOF_PATH, ['POST'], 'observe', async (c, caller) => {
    const secret = c.req.header(WRITE_PROOF_HEADER) ?? '';
    const isProven = caller.needsProof === true && (await takeWriteProof(file, secret));
    if (!isProven) throw proofNeeded();
    return json({ token }, 200, { 'cache-control': 'no-store' });
  });
}
