import {
  type AepEvent,
  captureOf,
  isVendorType,
  type JsonObject,
  type JsonValue,
  severityOf,
  severityRank,
} from '@aepkit/envelope';
import { elementsOf, isObject, memberPath, own } from '@aepkit/utils';

import { FULL, type GateTree, levelRank, NONE } from './gate-tree.js';
import { gates, requiredMembers } from './generated/gates.js';
import {
  type IssueList,
  issueList,
  type IssueOptions,
  type PayloadIssue,
  report,
} from './payload-issue.js';
import { typeEntry } from './registry.js';

/**
 * Checks the rules for emitters that go beyond the envelope and the payload schema (AEP-0002 §5,
 * §15). They are: a registered type, no member above the declared `capture`, no `data` at `none`,
 * and rules that a schema cannot express.
 *
 * For emitters and their tests. Endpoints must not reject Events because of these rules.
 *
 * @example
 * checkEmission({ ...event, type: 'tool.exploded' })[0]?.code; // 'unregistered-type'
 */
export function checkEmission(event: AepEvent, options?: IssueOptions): readonly PayloadIssue[] {
  const list = issueList(options);
  const { type } = event;
  const entry = typeEntry(type);
  if (entry === undefined && !isVendorType(type)) {
    report(list, 'unregistered-type', '$.type', 'is not a registered type of AEP 0.1');
  }
  if (entry?.status === 'reserved') {
    report(list, 'reserved-type', '$.type', 'is reserved. Use a vendor type instead', 'warning');
  }
  if ((type === 'run.step.started' || type === 'run.step.finished') && event.step === undefined) {
    report(list, 'missing-step', '$.step', 'is required, because it names the phase');
  }
  if (type === 'attention.requested' && severityRank(severityOf(event)) < severityRank('notice')) {
    report(
      list,
      'low-severity',
      '$.severity',
      'is below notice, so the request may be dropped',
      'warning',
    );
  }

  const rank = levelRank(captureOf(event));
  if (event.data === undefined) {
    if (rank !== NONE && requiredMembers.has(type)) {
      report(
        list,
        'missing-data',
        '$.data',
        'is missing, although its schema has required members',
        'warning',
      );
    }
  } else if (rank === NONE) {
    report(list, 'data-at-none', '$.data', 'must be absent at capture none');
  } else {
    reportAbove(list, gates.get(type) ?? [], event.data, rank, '$.data');
    for (const check of PAYLOAD_RULES.get(type) ?? []) check(list, event.data);
  }
  return list.issues;
}

/**
 * Reports each member that needs a higher capture level than `rank`. `tree` has the levels of
 * members. Unlisted ones are at `metadata`.
 */
function reportAbove(
  list: IssueList,
  tree: GateTree,
  data: JsonValue,
  rank: number,
  path: string,
): void {
  for (const [name, node] of tree) {
    const value = own(data, name);
    // A string node marks a prompt, a label or answers. These members may exist at every level that
    // has `data`.
    if (value === undefined || typeof node === 'string') continue;
    const at = memberPath(name, path);
    if (typeof node === 'number') {
      if (node > rank) {
        report(
          list,
          'above-capture',
          at,
          `needs capture ${node === FULL ? 'full' : 'redacted or full'}`,
        );
      }
    } else if ('members' in node) {
      reportAbove(list, node.members, value, rank, at);
    } else {
      elementsOf(value).forEach((element, index) =>
        reportAbove(list, node.elements, element, rank, `${at}[${index}]`),
      );
    }
  }
}

/**
 * Rules for emitters that a schema cannot express (AEP-0002 §5.2, §5.3). They skip members of the
 * wrong type, because the schema reports those.
 */
const PAYLOAD_RULES = /* @__PURE__ */ new Map([
  ['run.started', [checkCost, checkUsage]],
  ['run.finished', [checkCost, checkUsage]],
  ['session.compacted', [checkUsage]],
  ['tool.requested', [checkTool]],
  ['tool.completed', [checkTool, checkCost, checkUsage]],
  ['tool.failed', [checkTool]],
  ['tool.denied', [checkTool]],
  ['attention.requested', [checkRequest]],
  ['attention.answered', [checkAnswer]],
  ['control.attention.respond', [checkAnswer]],
  ['resource.citation.recorded', [checkCitations]],
  ['assessment.guardrail.recorded', [checkGuardrail]],
]);

/** Members of a form field, each with the only type of field that may have it. */
const FIELD_MEMBERS = { min: 'number', max: 'number', other: 'select' };

function checkTool(list: IssueList, data: JsonObject): void {
  if (own(own(data, 'tool'), 'name') === '') {
    report(list, 'empty-token', '$.data.tool.name', 'is empty', 'warning');
  }
}

function checkCost(list: IssueList, data: JsonObject): void {
  const currency = own(own(data, 'cost'), 'currency');
  if (typeof currency === 'string' && !/^[A-Z]{3}$/.test(currency)) {
    report(list, 'invalid-currency', '$.data.cost.currency', 'is not an ISO 4217 alpha-3 code');
  }
}

function checkUsage(list: IssueList, data: JsonObject): void {
  const nested = own(data, 'usage');
  if (own(nested, 'input_tokens') !== undefined || own(nested, 'output_tokens') !== undefined) {
    report(
      list,
      'misplaced-member',
      '$.data.usage',
      'is unknown. Write usage as flat gen_ai.usage.* keys',
      'warning',
    );
  }
}

function checkRequest(list: IssueList, data: JsonObject): void {
  const isForm = own(data, 'kind') === 'form';
  const fields = own(data, 'fields');
  checkIds(list, own(data, 'options'), '$.data.options');
  if (isForm && (fields === undefined || (Array.isArray(fields) && fields.length === 0))) {
    report(list, 'missing-fields', '$.data.fields', 'is required for a form');
  }
  if (fields === undefined) return;
  if (!isForm) report(list, 'misplaced-member', '$.data.fields', 'is allowed only for kind form');
  checkIds(list, fields, '$.data.fields');
  elementsOf(fields).forEach((field, index) => {
    const at = `$.data.fields[${index}]`;
    const type = own(field, 'type');
    for (const [member, owner] of Object.entries(FIELD_MEMBERS)) {
      if (own(field, member) !== undefined && type !== owner) {
        report(
          list,
          'misplaced-member',
          `${at}.${member}`,
          `is allowed only for fields of type ${owner}`,
        );
      }
    }
    if (own(field, 'multi') !== undefined && type !== 'select') {
      report(
        list,
        'misplaced-member',
        `${at}.multi`,
        'has an effect only for fields of type select',
        'warning',
      );
    }
    checkIds(list, own(field, 'choices'), `${at}.choices`);
  });
}

function checkIds(list: IssueList, items: JsonValue | undefined, path: string): void {
  const seen = new Set<JsonValue>();
  elementsOf(items).forEach((item, index) => {
    const id = own(item, 'id');
    if (id === undefined) return;
    if (seen.has(id)) {
      report(
        list,
        'duplicate-id',
        `${path}[${index}].id`,
        'occurs earlier in this list',
        'warning',
      );
    }
    seen.add(id);
  });
}

function checkAnswer(list: IssueList, data: JsonObject): void {
  const values = own(own(data, 'answer'), 'values');
  if (!isObject(values)) return;
  for (const [id, value] of Object.entries(values)) {
    // `null` is reported too, because it is not an answer either.
    const isNested = [value].flat().some((element) => typeof element === 'object');
    if (isNested) {
      report(
        list,
        'nested-answer',
        memberPath(id, '$.data.answer.values'),
        'must be a string, a number, a boolean or a list of ids',
      );
    }
  }
}

function checkCitations(list: IssueList, data: JsonObject): void {
  elementsOf(own(data, 'citations')).forEach((citation, index) => {
    const at = `$.data.citations[${index}]`;
    if (own(citation, 'source') === undefined) {
      report(list, 'missing-source', `${at}.source`, 'is missing', 'warning');
    }
    const offset = own(citation, 'offset');
    const variants = ['char', 'page', 'block'].filter((name) => own(offset, name) !== undefined);
    if (variants.length > 1) {
      report(
        list,
        'several-offsets',
        `${at}.offset`,
        `has ${variants.join(' and ')}, but only one is allowed`,
      );
    }
  });
}

function checkGuardrail(list: IssueList, data: JsonObject): void {
  elementsOf(own(own(data, 'guardrail'), 'categories')).forEach((category, index) => {
    if (own(category, 'name') === undefined) {
      report(
        list,
        'missing-member',
        `$.data.guardrail.categories[${index}].name`,
        'is missing',
        'warning',
      );
    }
  });
}
