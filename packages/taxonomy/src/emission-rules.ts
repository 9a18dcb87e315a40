import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { elementsOf, isObject, memberPath, own } from '@aepkit/utils';

import { type IssueList, report } from './payload-issue.js';

type Rule = (list: IssueList, data: JsonObject) => void;

/**
 * Rules for emitters that a schema cannot express (AEP-0002 §5.2, §5.3). They skip members of the
 * wrong type, because the schema reports those.
 */
export const PAYLOAD_RULES: ReadonlyMap<string, readonly Rule[]> = /* @__PURE__ */ new Map([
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

/** Form field members that are only valid for one field type. */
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
  const usage = own(data, 'usage');
  if (own(usage, 'input_tokens') !== undefined || own(usage, 'output_tokens') !== undefined) {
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
  elementsOf(fields).forEach((field, index) => checkField(list, field, `$.data.fields[${index}]`));
}

function checkField(list: IssueList, field: JsonValue, path: string): void {
  const type = own(field, 'type');
  for (const [member, fieldType] of Object.entries(FIELD_MEMBERS)) {
    if (own(field, member) !== undefined && type !== fieldType) {
      report(
        list,
        'misplaced-member',
        `${path}.${member}`,
        `is allowed only for fields of type ${fieldType}`,
      );
    }
  }
  if (own(field, 'multi') !== undefined && type !== 'select') {
    report(
      list,
      'misplaced-member',
      `${path}.multi`,
      'has an effect only for fields of type select',
      'warning',
    );
  }
  checkIds(list, own(field, 'choices'), `${path}.choices`);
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
    const path = `$.data.citations[${index}]`;
    if (own(citation, 'source') === undefined) {
      report(list, 'missing-source', `${path}.source`, 'is missing', 'warning');
    }
    const offset = own(citation, 'offset');
    const variants = ['char', 'page', 'block'].filter((name) => own(offset, name) !== undefined);
    if (variants.length > 1) {
      report(
        list,
        'several-offsets',
        `${path}.offset`,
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
