import { type AepEvent, captureOf, type JsonValue, severityOf } from '@aepkit/envelope';
import { isVendorType, severityRank } from '@aepkit/envelope/internal';
import { elementsOf, memberPath, own } from '@aepkit/utils';

import { PAYLOAD_RULES } from './emission-rules.js';
import { FULL, type GateTree, levelRank, NONE } from './gate-tree.js';
import { gates, requiredMembers } from './generated/gates.js';
import {
  createIssueList,
  type IssueList,
  type IssueOptions,
  type PayloadIssue,
  report,
} from './payload-issue.js';
import { registry, typeEntry } from './registry.js';

/**
 * Checks the emitter rules that go beyond the envelope and the payload schema (AEP-0002 §5, §15).
 * For example, the type must be registered, no member may exceed the declared `capture`, and there
 * must be no `data` at `none`.
 *
 * It's meant for emitters and their tests. Endpoints must not reject Events based on these rules.
 *
 * @example
 * ```ts
 * checkEmission({ ...event, type: 'tool.exploded' })[0]?.code; // 'unregistered-type'
 * ```
 */
export function checkEmission(event: AepEvent, options?: IssueOptions): readonly PayloadIssue[] {
  const list = createIssueList(options);
  checkAttributes(list, event);
  checkData(list, event);
  return list.issues;
}

/** Lists only the types in the same category, since all of them would fill a screen. */
function describeUnregistered(type: string): string {
  const prefix = type.slice(0, type.indexOf('.') + 1);
  const siblings = registry
    .filter((entry) => entry.status !== 'reserved' && entry.type.startsWith(prefix))
    .map((entry) => entry.type);
  const choices = siblings.length === 0 ? '' : `${siblings.join(', ')} or `;
  return `is not a registered type of AEP 0.1. Use ${choices}a vendor type`;
}

function checkAttributes(list: IssueList, event: AepEvent): void {
  const { type } = event;
  const entry = typeEntry(type);
  if (entry === undefined && !isVendorType(type)) {
    report(list, 'unregistered-type', '$.type', describeUnregistered(type));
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
}

function checkData(list: IssueList, event: AepEvent): void {
  const { type } = event;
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
    reportAbove({ list, rank }, gates.get(type) ?? [], event.data, '$.data');
    for (const check of PAYLOAD_RULES.get(type) ?? []) check(list, event.data);
  }
}

/** Reports each member that needs a higher capture level than `rank`. */
function reportAbove(
  limit: { readonly list: IssueList; readonly rank: number },
  tree: GateTree,
  data: JsonValue,
  path: string,
): void {
  const { list, rank } = limit;
  for (const [name, node] of tree) {
    const value = own(data, name);
    // A string node marks a prompt, a label or answers. These members may exist at every level that
    // has `data`.
    if (value === undefined || typeof node === 'string') continue;
    const childPath = memberPath(name, path);
    if (typeof node === 'number') {
      if (node > rank) {
        report(
          list,
          'above-capture',
          childPath,
          `needs capture ${node === FULL ? 'full' : 'redacted or full'}`,
        );
      }
    } else if ('members' in node) {
      reportAbove(limit, node.members, value, childPath);
    } else {
      elementsOf(value).forEach((element, index) =>
        reportAbove(limit, node.elements, element, `${childPath}[${index}]`),
      );
    }
  }
}
