import { writeFile } from 'node:fs/promises';

import { onTestFinished } from 'vitest';

import { launch, type Launched } from './process.js';
import { findProgram } from './programs.js';
import { skipUnless } from './system.js';

export function needsNginx(): void {
  skipUnless(findProgram('nginx') !== undefined, 'needs nginx. On Debian: apt-get install nginx');
}

/** Serves these `location` blocks on loopback until the test ends. Its files go into `folder`. */
export async function startNginx(
  folder: string,
  port: number,
  locations: string,
): Promise<Launched> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  await writeFile(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}
    http {
      ${temporary.join(' ')}
      access_log off;
      server { listen 127.0.0.1:${port}; ${locations} }
    }`,
  );
  const nginx = launch(findProgram('nginx') ?? '', {
    args: ['-p', folder, '-c', `${folder}/nginx.conf`],
  });
  onTestFinished(() => void nginx.child.kill('SIGKILL'));
  await nginx.output(/using the "\w+" event method/);
  return nginx;
}
