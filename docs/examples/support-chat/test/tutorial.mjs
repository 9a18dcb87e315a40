import { readFileSync } from 'node:fs';

const PAGE = readFileSync(new URL('../../../kit/support-chat.md', import.meta.url), 'utf8');

/** Returns the first program in a section of the tutorial. */
export function findProgram(heading) {
  return /^```jsx?\n([^]*?)^```$/m.exec(PAGE.split(`## ${heading}\n`)[1])[1];
}
