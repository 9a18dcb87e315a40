import { expect, it } from 'vitest';

import { keepWordOrder } from '../../src/preview/index.js';

/** Shows the invisible marks as bars. */
const show = (text: string): string => keepWordOrder(text).replaceAll('\u200e', '|');
const [ALEF, BET, SEEN, THREE, ADLAM] = ['\u05d0', '\u05d1', '\u0633', '\u0663', '\u{1e900}'];

it.for([
  [`echo ${ALEF}# ;${BET} ; rm a`, `echo |${ALEF}|# ;|${BET}| ; rm a`],
  [`cp ${ALEF}${BET} ${SEEN}\u200c${SEEN}`, `cp |${ALEF}${BET}| |${SEEN}\u200c${SEEN}|`],
  [`ls ${THREE}>${ADLAM}`, `ls |${THREE}|>|${ADLAM}|`],
  [`${ALEF} > *`, `|${ALEF}| > *`],
  [`. ${ALEF} ${BET}`, `. |${ALEF}| |${BET}|`],
  ['echo \ufefd# ;\ufefe', 'echo |\ufefd|# ;|\ufefe|'],
  [`'.' ${ALEF}`, `'.' |${ALEF}|`],
] as const)('each right-to-left word of a command is kept in its place %#', ([command, shown]) => {
  expect(show(command)).toBe(shown);
});

it.for([
  'rm отчёт.txt 订单',
  'אמר "שלום". עלה 5%.',
  'לאשר החזר של 49.90 ₪? תודה...',
  'هل توافق على الدفع، يا علي؟',
])('other scripts and plain sentences get no marks: %s', (text) => {
  expect(show(text)).toBe(text);
});
