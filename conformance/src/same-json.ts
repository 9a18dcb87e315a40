/**
 * Compares two JSON texts, ignoring whitespace and key order. Numbers are compared by exact decimal
 * value, so rounding is detected.
 */
export function sameJson(a: string, b: string): boolean {
  return normalize(a) === normalize(b);
}

type Reviver = (
  this: unknown,
  name: string,
  value: unknown,
  context: { readonly source?: string },
) => unknown;

function normalize(text: string): string {
  const reviver: Reviver = (_name, value, { source = '' }) =>
    typeof value === 'number' ? { [NUMBER]: exactDecimal(source) } : value;
  return stringifySorted(
    JSON.parse(text, reviver as (this: unknown, name: string, value: unknown) => unknown),
  );
}

const NUMBER = Symbol('number');
const DECIMAL = /^(?<sign>-?)(?<integer>\d+)(?:\.(?<fraction>\d+))?(?:[eE](?<power>[+-]?\d+))?$/;

function stringifySorted(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(stringifySorted).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (NUMBER in value) return value[NUMBER] as string;
  const members = Object.entries(value).sort(([x], [y]) => (x < y ? -1 : 1));
  const texts = members.map(
    ([name, member]) => `${JSON.stringify(name)}:${stringifySorted(member)}`,
  );
  return `{${texts.join(',')}}`;
}

/** Canonicalizes a number as its significant digits and a power of ten. */
function exactDecimal(token: string): string {
  const parts = DECIMAL.exec(token)?.groups ?? {};
  const { sign = '', integer = '', fraction = '', power = '0' } = parts;
  const allDigits = (integer + fraction).replace(/^0+/, '');
  const digits = allDigits.replace(/0+$/, '');
  if (digits === '') return '0';

  const trailingZeros = allDigits.length - digits.length;
  return `${sign}${digits}e${Number(power) - fraction.length + trailingZeros}`;
}
