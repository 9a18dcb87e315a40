// Prints new epochs of a folder that other processes use at the same time.
import { fileEpochs } from '../dist/epoch-file.js';

const [path, count] = process.argv.slice(2);
// The clock would keep them apart most of the time.
Date.now = () => 0;
const store = fileEpochs({ path });
const drawn = [];
for (let at = 0; at < Number(count); at += 1) drawn.push((await store.open('s', 'aep://h')).epoch);
process.stdout.write(`${drawn.join('\n')}\n`);
