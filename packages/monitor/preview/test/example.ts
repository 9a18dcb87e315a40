import { type Block, toMarkedString } from '@aepkit/preview';
import { toLines } from '@aepkit/preview/lines';

const edit: Block = { type: 'edit', name: 'fruit.txt', before: 'apple', text: 'apple\nlychee' };
for (const { type, text } of toLines(edit)) console.log(type, text);

// This looks like a comment, but a shell runs the second command.
console.log(toMarkedString('echo ok\u00a0#; reboot'));
