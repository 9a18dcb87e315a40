import { parseFilter } from '@aepkit/attr-match';
import { type Implementation, isBad, runCorpus } from '@aepkit/conformance';

const mine: Implementation = {
  name: 'mine',
  attrMatch: (filter, event) =>
    parseFilter(filter).matches(JSON.parse(event)) ? 'match' : 'no-match',
};
const results = await runCorpus({ implementation: mine });
for (const { title, expected, actual } of results.filter(isBad)) {
  console.log(title, 'expected', expected, 'got', actual);
}
