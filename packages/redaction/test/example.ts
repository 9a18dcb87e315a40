import { createRedactor } from '@aepkit/redaction';

const redactor = createRedactor({ secretValues: ['blue-horse'] });
console.log(redactor.text('curl -u me:pw https://h # ask bob@example.com, see /home/al/x'));
// curl -u me:[REDACTED:secret] https://h # ask [REDACTED:pii], see ~/x
console.log(
  redactor.value({ env: [{ name: 'DB_PASSWORD', value: 'x' }], note: 'blue-horse', n: 1 }),
);
// { env: [ { name: 'DB_PASSWORD', value: '[REDACTED:secret]' } ], note: '[REDACTED:secret]', n: 1 }
