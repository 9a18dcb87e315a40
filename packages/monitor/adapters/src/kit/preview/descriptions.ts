// A form's Event only has labels (AEP-0002 §5.2), so descriptions go in the preview.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Block } from '@aepkit/model/preview';
import { isNonEmptyString, isObject, own } from '@aepkit/utils';

import { MAX_FORM_ITEMS } from '../forms.js';
import { objects } from '../read-json.js';
import type { Proposal } from './proposal.js';

/** Returns descriptions for the choices from `questionFields`. */
export function describeQuestions(input: JsonObject | undefined): Proposal {
  const blocks = objects(own(input, 'questions'), MAX_FORM_ITEMS).flatMap((question, field) =>
    objects(question.options, MAX_FORM_ITEMS).flatMap((option, choice) =>
      descriptionBlocks(`${field + 1}/${choice + 1}`, [option.description, option.preview]),
    ),
  );
  return { blocks };
}

/** Returns descriptions for the fields from `schemaFields`. */
export function describeSchema(schema: JsonObject | undefined): Proposal {
  const properties = own(schema, 'properties');
  const fields = isObject(properties) ? Object.entries(properties).slice(0, MAX_FORM_ITEMS) : [];
  return {
    blocks: fields.flatMap(([id, field]) => descriptionBlocks(id, [own(field, 'description')])),
  };
}

function descriptionBlocks(name: string, parts: readonly (JsonValue | undefined)[]): Block[] {
  const text = parts.filter(isNonEmptyString).join('\n');
  return text === '' ? [] : [{ type: 'description', name, text }];
}
