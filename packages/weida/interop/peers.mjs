// rust-peer and node-peer.mjs are the same program on the two implementations, so that a test or a
// benchmark can put either one in either role.
//
// A peer reads one command per line, and answers `ok RESULT` or `error REASON`. It notes what it
// receives, which `seen` lists and `count` counts. A body of `@N` stands for N bytes. WEIDA_KEY
// names the peer's key file, and WEIDA_CLIENT the only fingerprint that a server admits.
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { launch, launchNode } from '@aepkit/testkit';

export const launchRustPeer = (folder, env) => control(launch(join(folder, 'peer'), { env }));

export const launchNodePeer = (env) =>
  control(launchNode(join(import.meta.dirname, 'node-peer.mjs'), { env }));

function control(program) {
  const lines = createInterface({ input: program.child.stdout })[Symbol.asyncIterator]();
  return {
    ...program,
    async run(command) {
      program.child.stdin.write(`${command}\n`);
      const { value, done } = await lines.next();
      if (done) throw new Error(`the peer has exited: ${(await program.exit).stderr}`);
      if (!value.startsWith('ok ')) throw new Error(value);
      return value.slice('ok '.length);
    },
  };
}
