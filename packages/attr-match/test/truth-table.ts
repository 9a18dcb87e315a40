/**
 * The truth table of AEP-0003 §6, row by row. A row with `reject` contains only invalid filters.
 */
export type Row =
  | {
      readonly title: string;
      readonly filter: string;
      readonly event: Readonly<Record<string, unknown>>;
      readonly matches: boolean;
    }
  | { readonly title: string; readonly reject: Readonly<Record<string, string>> };

export const ROWS: readonly Row[] = [
  { title: '1: {} matches everything [B-115]', filter: '{}', event: {}, matches: true },
  {
    title: '1: {} matches agent-scoped Events too [B-115]',
    filter: '{}',
    event: { type: 'agent.idle', session: undefined, seq: undefined },
    matches: true,
  },
  {
    title: '2: an exact type matches',
    filter: '{"type":"run.finished"}',
    event: { type: 'run.finished' },
    matches: true,
  },
  {
    title: '3: a pattern covers any depth below its prefix [B-126]',
    filter: '{"type":"run.*"}',
    event: { type: 'run.step.started' },
    matches: true,
  },
  {
    title: '4: a longer prefix does not cover a sibling [B-126]',
    filter: '{"type":"run.step.*"}',
    event: { type: 'run.started' },
    matches: false,
  },
  {
    title: '5: a core prefix does not cover vendor types [B-126]',
    filter: '{"type":"control.*"}',
    event: { type: 'x.acme.control.reboot' },
    matches: false,
  },
  {
    title: '6: a category alone is an exact type, legal and never true',
    filter: '{"type":"attention"}',
    event: { type: 'attention.requested' },
    matches: false,
  },
  {
    title: '7: a pattern does not cover its prefix itself [B-126]',
    filter: '{"type":"attention.*"}',
    event: { type: 'attention' },
    matches: false,
  },
  {
    title: '8: a pattern works on vendor types [B-129]',
    filter: '{"type":"x.acme.*"}',
    event: { type: 'x.acme.build.done' },
    matches: true,
  },
  {
    title: '9: the dot after the prefix is required [B-126, B-129]',
    filter: '{"type":"x.acme.*"}',
    event: { type: 'x.acme2.build.done' },
    matches: false,
  },
  {
    title: '10: patterns and exact types mix in one array [B-128]',
    filter: '{"type":["error.*","tool.denied"]}',
    event: { type: 'tool.denied' },
    matches: true,
  },
  {
    title: '10: patterns and exact types mix in one array, seen from the pattern [B-128]',
    filter: '{"type":["error.*","tool.denied"]}',
    event: { type: 'error.raised' },
    matches: true,
  },
  {
    title: '11: the bare star is not a pattern [B-127]',
    reject: { '{"type":"*"}': 'invalid-pattern' },
  },
  {
    title: '12: one bare star makes the array invalid [B-127]',
    reject: { '{"type":["tool.*","*"]}': 'invalid-pattern' },
  },
  {
    title: '13: a star stands only as a final .* behind a prefix',
    reject: {
      '{"type":".*"}': 'invalid-pattern',
      '{"type":"tool*"}': 'invalid-pattern',
      '{"type":"*.done"}': 'invalid-pattern',
      '{"type":"a.*.b"}': 'invalid-pattern',
      '{"type":"tool.**"}': 'invalid-pattern',
    },
  },
  {
    title: '14: an empty array of types is rejected [B-124]',
    reject: { '{"type":[]}': 'empty-inclusion' },
  },
  {
    title: '15: an empty array for any key is rejected [B-124]',
    reject: { '{"agent":[]}': 'empty-inclusion' },
  },
  {
    title: '16: equality is case-sensitive',
    filter: '{"agent":"codex"}',
    event: { agent: 'Codex' },
    matches: false,
  },
  {
    title: '17: a star in another key is rejected [B-130]',
    reject: {
      '{"agent":"cod*"}': 'pattern-not-allowed',
      '{"session":["a","*"]}': 'pattern-not-allowed',
    },
  },
  {
    title: '18: an absent epoch is 0 [B-136]',
    filter: '{"epoch":0}',
    event: { epoch: undefined },
    matches: true,
  },
  {
    title: '19: a string is not an integer [B-121]',
    filter: '{"epoch":"0"}',
    event: { epoch: 0 },
    matches: false,
  },
  {
    title: '19: a string does not equal a default integer [B-121]',
    filter: '{"epoch":"0"}',
    event: { epoch: undefined },
    matches: false,
  },
  {
    title: '20: one equal element is enough [B-123]',
    filter: '{"epoch":[1,2]}',
    event: { epoch: 2 },
    matches: true,
  },
  {
    title: '21: a boolean is not an integer [B-121]',
    filter: '{"epoch":false}',
    event: { epoch: 0 },
    matches: false,
  },
  {
    title: '22: a fraction is not a valid value [B-125]',
    reject: { '{"epoch":1.5}': 'invalid-predicate' },
  },
  {
    title: '23: an absent severity is info [B-134]',
    filter: '{"severity":"info"}',
    event: {},
    matches: true,
  },
  {
    title: '24: the default severity is below notice [B-134]',
    filter: '{"severity":{"gte":"notice"}}',
    event: {},
    matches: false,
  },
  {
    title: '25: the default severity is within lte info [B-132, B-134]',
    filter: '{"severity":{"lte":"info"}}',
    event: {},
    matches: true,
  },
  {
    title: '26: gte includes its level [B-131]',
    filter: '{"severity":{"gte":"warning"}}',
    event: { severity: 'warning' },
    matches: true,
  },
  {
    title: '27: an empty band is legal and never true [B-132]',
    filter: '{"severity":{"gte":"error","lte":"notice"}}',
    event: { severity: 'warning' },
    matches: false,
  },
  {
    title: '28: inclusion works on severity [B-123]',
    filter: '{"severity":["error","critical"]}',
    event: { severity: 'critical' },
    matches: true,
  },
  {
    title: '29: an unknown operator is rejected [B-133]',
    reject: {
      '{"severity":{"gt":"info"}}': 'invalid-comparison',
      '{"severity":{"gte":"info","eq":"info"}}': 'invalid-comparison',
    },
  },
  {
    title: '30: an unknown level is rejected [B-133]',
    reject: {
      '{"severity":{"gte":"fatal"}}': 'invalid-comparison',
      '{"severity":{"lte":3}}': 'invalid-comparison',
    },
  },
  {
    title: '31: a comparison needs a bound [B-133]',
    reject: { '{"severity":{}}': 'invalid-comparison' },
  },
  {
    title: '32: a comparison inside an array is rejected [B-125]',
    reject: { '{"severity":[{"gte":"info"}]}': 'comparison-not-allowed' },
  },
  {
    title: '33: a comparison for another key is rejected [B-125]',
    reject: { '{"capture":{"lte":"metadata"}}': 'comparison-not-allowed' },
  },
  {
    title: '34: an absent capture is metadata [B-135]',
    filter: '{"capture":"metadata"}',
    event: {},
    matches: true,
  },
  {
    title: '35: an absent step has no default [B-137]',
    filter: '{"step":"s1"}',
    event: {},
    matches: false,
  },
  {
    title: '36: an agent-scoped Event has no session [B-137]',
    filter: '{"session":"s1"}',
    event: { type: 'agent.idle', session: undefined, seq: undefined },
    matches: false,
  },
  {
    title: '37: positions, time, version, trace and payload are not filterable [B-117, E-007]',
    reject: {
      '{"seq":3}': 'not-filterable',
      '{"time":"2026-01-01T00:00:00Z"}': 'not-filterable',
      '{"aep":"0.1"}': 'not-filterable',
      '{"traceparent":"x"}': 'not-filterable',
      '{"data":{}}': 'not-filterable',
    },
  },
  {
    title: '38: an illegal key is refused [B-118]',
    reject: {
      '{"Agent":"x"}': 'invalid-key',
      '{"gen_ai":"x"}': 'invalid-key',
      '{"":"x"}': 'invalid-key',
      '{"a.b":"x"}': 'invalid-key',
      '{"a-b":"x"}': 'invalid-key',
      '{"abcdefghijklmnopqrstu":"x"}': 'invalid-key',
    },
  },
  {
    title: '39: an extension attribute matches by equality [B-119]',
    filter: '{"acmeregion":"eu"}',
    event: { acmeregion: 'eu' },
    matches: true,
  },
  {
    title: '40: a legal extension key without the attribute does not match [B-119, B-137]',
    filter: '{"acmeregion":"eu"}',
    event: {},
    matches: false,
  },
  {
    title: '41: a boolean extension matches the same boolean [B-122]',
    filter: '{"acmeretry":true}',
    event: { acmeretry: true },
    matches: true,
  },
  {
    title: '42: a boolean is not its word [B-121, B-122]',
    filter: '{"acmeretry":true}',
    event: { acmeretry: 'true' },
    matches: false,
  },
  {
    title: '42: a boolean is not 1 [B-121, B-122]',
    filter: '{"acmeretry":true}',
    event: { acmeretry: 1 },
    matches: false,
  },
  {
    title: '43: an integer is not its digits [B-121]',
    filter: '{"acmecount":1}',
    event: { acmecount: '1' },
    matches: false,
  },
  {
    title: '43: an integer is not true [B-121]',
    filter: '{"acmecount":1}',
    event: { acmecount: true },
    matches: false,
  },
  {
    title: '44: only own members are attributes [B-137]',
    filter: '{"constructor":"x"}',
    event: {},
    matches: false,
  },
  {
    title: '45: null, other objects and nested arrays are no predicates [B-125]',
    reject: {
      '{"acmeregion":null}': 'invalid-predicate',
      '{"agent":{"eq":"x"}}': 'invalid-predicate',
      '{"agent":[["a"]]}': 'invalid-predicate',
      '{"agent":[null]}': 'invalid-predicate',
    },
  },
  {
    title: '46: a filter is an object [B-114]',
    reject: {
      '[]': 'not-an-object',
      '"x"': 'not-an-object',
      null: 'not-an-object',
      '5': 'not-an-object',
      true: 'not-an-object',
    },
  },
  {
    title: '47: one invalid key makes the whole filter invalid [B-118]',
    reject: { '{"agent":"a","bogus_key":"b"}': 'invalid-key' },
  },
  {
    title: '48: all members have to match [B-114]',
    filter: '{"type":"tool.*","severity":{"gte":"info"},"agent":"a"}',
    event: { type: 'tool.completed', agent: 'a' },
    matches: true,
  },
  {
    title: '48: one member that does not match is enough [B-114]',
    filter: '{"type":"tool.*","severity":{"gte":"info"},"agent":"a"}',
    event: { type: 'tool.completed', agent: 'b' },
    matches: false,
  },
];
