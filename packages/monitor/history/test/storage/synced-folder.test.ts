import { mkdir } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { findSyncProgram } from '../../src/storage/synced-folder.js';

needs('sh');

it('doctor knows synced folders by their name or by a file in them', async () => {
  await using home = await tempDir();
  await mkdir(home.file('notes/.stfolder'), { recursive: true });
  const programs = {
    'OneDrive - Acme/aepkit': 'OneDrive',
    'Library/Mobile Documents/com~apple~CloudDocs/aepkit': 'iCloud',
    'Library/CloudStorage/GoogleDrive-kim/aepkit': 'Google Drive',
    'notes/data/aepkit': 'Syncthing',
    'DropboxClone/aepkit': undefined,
  };
  for (const [path, name] of Object.entries(programs)) {
    expect(findSyncProgram(home.file(path)), path).toBe(name);
  }
});
