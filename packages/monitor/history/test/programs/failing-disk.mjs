// Preloaded into the writer thread. While the file `failing` exists, every flush fails.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const failing = new URL(import.meta.url).searchParams.get('failing');

fs.fdatasyncSync = () => {
  if (fs.existsSync(failing)) throw Object.assign(new Error('i/o error'), { code: 'EIO' });
};
syncBuiltinESMExports();
