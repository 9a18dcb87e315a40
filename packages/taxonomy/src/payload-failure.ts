import { memberPath } from '@aepkit/envelope/internal';

import { type IssueList, type PayloadIssueCode, report } from './payload-issue.js';

/** List to which the generated checks add issues. */
export type Failures = IssueList;

/** Keywords of JSON Schema in the payload schemas. */
type Keyword = 'type' | 'required' | 'enum' | 'minimum' | 'maximum' | 'format';

const CODES: Readonly<Record<Keyword, PayloadIssueCode>> = {
  type: 'wrong-type',
  required: 'missing-member',
  enum: 'unknown-value',
  minimum: 'out-of-range',
  maximum: 'out-of-range',
  format: 'invalid-format',
};

/** Called by the generated checks. `pointer` is a JSON Pointer into `data`, made of names from the schema and indexes. */
export function fail(issues: Failures, pointer: string, keyword: Keyword, detail: string): void {
  let path = '$.data';
  for (const segment of pointer.split('/').slice(1)) path = /^\d+$/.test(segment) ? `${path}[${segment}]` : memberPath(segment, path);
  if (keyword === 'required') path = memberPath(detail, path);
  report(issues, CODES[keyword], path, sentence(keyword, detail));
}

function sentence(keyword: Keyword, detail: string): string {
  switch (keyword) {
    case 'type':
      return `must be of type ${detail}`;
    case 'required':
      return 'is required';
    case 'enum':
      return `must be one of ${detail}`;
    case 'minimum':
    case 'maximum':
      return `must be ${detail}`;
    case 'format':
      return `is not a ${detail}`;
  }
}
