import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';

import type { SettingsChange } from './settings-file.js';

/** Returns a change as a unified diff. Empty if there is none. */
export function textDiff({ file, before, after }: SettingsChange & { readonly file: string }): string {
  if (before === after) return '';
  return createTwoFilesPatch(before === undefined ? '/dev/null' : file, after === undefined ? '/dev/null' : file, before ?? '', after ?? '', undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
  });
}
