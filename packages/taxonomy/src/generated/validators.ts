// Made by scripts/generate.mjs from the payload table. Do not edit.
// @ts-nocheck
import { isRfc3339 } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { type IssueList, report } from '../payload-issue.js';

const hasOwn = Object.hasOwn;
const wrongType = (list, path, type) => report(list, 'wrong-type', path, 'must be of type ' + type);
const checkCost = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["currency"] !== undefined && hasOwn(value, "currency"))) report(list, 'missing-member', `${path}.currency`, 'is required');
if (value["currency"] !== undefined && hasOwn(value, "currency")) {
const value_ = value["currency"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.currency`, 'string');
}
if (value["total"] !== undefined && hasOwn(value, "total")) {
const value_ = value["total"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.total`, 'number');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.total`, 'must be >= 0');
}
if (value["prompt"] !== undefined && hasOwn(value, "prompt")) {
const value_ = value["prompt"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.prompt`, 'number');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.prompt`, 'must be >= 0');
}
if (value["completion"] !== undefined && hasOwn(value, "completion")) {
const value_ = value["completion"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.completion`, 'number');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.completion`, 'must be >= 0');
}
if (value["cache"] !== undefined && hasOwn(value, "cache")) {
const value_ = value["cache"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.cache`, 'number');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.cache`, 'must be >= 0');
}
if (value["reasoning"] !== undefined && hasOwn(value, "reasoning")) {
const value_ = value["reasoning"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.reasoning`, 'number');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.reasoning`, 'must be >= 0');
}
}
};
const checkErrorInfo = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["type"] !== undefined && hasOwn(value, "type")) {
const value_ = value["type"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.type`, 'string');
}
if (value["message"] !== undefined && hasOwn(value, "message")) {
const value_ = value["message"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.message`, 'string');
}
}
};
const checkToolRef = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["name"] !== undefined && hasOwn(value, "name"))) report(list, 'missing-member', `${path}.name`, 'is required');
if (value["name"] !== undefined && hasOwn(value, "name")) {
const value_ = value["name"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.name`, 'string');
}
if (value["call_id"] !== undefined && hasOwn(value, "call_id")) {
const value_ = value["call_id"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.call_id`, 'string');
}
}
};
const checkChoice = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["id"] !== undefined && hasOwn(value, "id"))) report(list, 'missing-member', `${path}.id`, 'is required');
if (!(value["label"] !== undefined && hasOwn(value, "label"))) report(list, 'missing-member', `${path}.label`, 'is required');
if (value["id"] !== undefined && hasOwn(value, "id")) {
const value_ = value["id"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.id`, 'string');
}
if (value["label"] !== undefined && hasOwn(value, "label")) {
const value_ = value["label"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.label`, 'string');
}
}
};
const checkFieldSpec = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if ((value["type"] !== undefined && hasOwn(value, "type")) && value["type"] === "select") {
if (!(value["choices"] !== undefined && hasOwn(value, "choices"))) report(list, 'missing-member', `${path}.choices`, 'is required');
}
if (!(value["id"] !== undefined && hasOwn(value, "id"))) report(list, 'missing-member', `${path}.id`, 'is required');
if (!(value["type"] !== undefined && hasOwn(value, "type"))) report(list, 'missing-member', `${path}.type`, 'is required');
if (!(value["label"] !== undefined && hasOwn(value, "label"))) report(list, 'missing-member', `${path}.label`, 'is required');
if (value["id"] !== undefined && hasOwn(value, "id")) {
const value_ = value["id"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.id`, 'string');
}
if (value["type"] !== undefined && hasOwn(value, "type")) {
const value_ = value["type"];
if (value_ !== 'string' && value_ !== 'number' && value_ !== 'boolean' && value_ !== 'select') report(list, 'unknown-value', `${path}.type`, 'must be one of string, number, boolean, select');
}
if (value["label"] !== undefined && hasOwn(value, "label")) {
const value_ = value["label"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.label`, 'string');
}
if (value["required"] !== undefined && hasOwn(value, "required")) {
const value_ = value["required"];
if (!(typeof value_ === 'boolean')) wrongType(list, `${path}.required`, 'boolean');
}
if (value["multi"] !== undefined && hasOwn(value, "multi")) {
const value_ = value["multi"];
if (!(typeof value_ === 'boolean')) wrongType(list, `${path}.multi`, 'boolean');
}
if (value["other"] !== undefined && hasOwn(value, "other")) {
const value_ = value["other"];
if (!(typeof value_ === 'boolean')) wrongType(list, `${path}.other`, 'boolean');
}
if (value["choices"] !== undefined && hasOwn(value, "choices")) {
const value_ = value["choices"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.choices`, 'array');
else value_.forEach((value__, value__at) => {
checkChoice(value__, list, `${path}.choices[${value__at}]`);
});
}
if (value["min"] !== undefined && hasOwn(value, "min")) {
const value_ = value["min"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.min`, 'number');
}
if (value["max"] !== undefined && hasOwn(value, "max")) {
const value_ = value["max"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.max`, 'number');
}
}
};
const checkAnswer = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["option"] !== undefined && hasOwn(value, "option")) {
const value_ = value["option"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.option`, 'string');
}
if (value["text"] !== undefined && hasOwn(value, "text")) {
const value_ = value["text"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.text`, 'string');
}
if (value["values"] !== undefined && hasOwn(value, "values")) {
const value_ = value["values"];
if (!(isObject(value_))) wrongType(list, `${path}.values`, 'object');
}
}
};
const checkSourceDocument = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["id"] !== undefined && hasOwn(value, "id")) {
const value_ = value["id"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.id`, 'string');
}
if (value["score"] !== undefined && hasOwn(value, "score")) {
const value_ = value["score"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.score`, 'number');
}
if (value["content_redacted"] !== undefined && hasOwn(value, "content_redacted")) {
const value_ = value["content_redacted"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.content_redacted`, 'string');
}
if (value["content"] !== undefined && hasOwn(value, "content")) {
const value_ = value["content"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.content`, 'string');
}
if (value["metadata"] !== undefined && hasOwn(value, "metadata")) {
const value_ = value["metadata"];
if (!(isObject(value_))) wrongType(list, `${path}.metadata`, 'object');
}
}
};
const checkCitation = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["source"] !== undefined && hasOwn(value, "source")) {
const value_ = value["source"];
if (!(isObject(value_))) wrongType(list, `${path}.source`, 'object');
else {
if (value_["id"] !== undefined && hasOwn(value_, "id")) {
const value__ = value_["id"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.source.id`, 'string');
}
if (value_["uri"] !== undefined && hasOwn(value_, "uri")) {
const value__ = value_["uri"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.source.uri`, 'string');
}
if (value_["title"] !== undefined && hasOwn(value_, "title")) {
const value__ = value_["title"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.source.title`, 'string');
}
}
}
if (value["cited_text_redacted"] !== undefined && hasOwn(value, "cited_text_redacted")) {
const value_ = value["cited_text_redacted"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.cited_text_redacted`, 'string');
}
if (value["cited_text"] !== undefined && hasOwn(value, "cited_text")) {
const value_ = value["cited_text"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.cited_text`, 'string');
}
if (value["offset"] !== undefined && hasOwn(value, "offset")) {
const value_ = value["offset"];
if (!(isObject(value_))) wrongType(list, `${path}.offset`, 'object');
else {
if (value_["char"] !== undefined && hasOwn(value_, "char")) {
const value__ = value_["char"];
if (!(isObject(value__))) wrongType(list, `${path}.offset.char`, 'object');
else {
if (value__["start"] !== undefined && hasOwn(value__, "start")) {
const value___ = value__["start"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.char.start`, 'integer');
}
if (value__["end"] !== undefined && hasOwn(value__, "end")) {
const value___ = value__["end"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.char.end`, 'integer');
}
}
}
if (value_["page"] !== undefined && hasOwn(value_, "page")) {
const value__ = value_["page"];
if (!(isObject(value__))) wrongType(list, `${path}.offset.page`, 'object');
else {
if (value__["page"] !== undefined && hasOwn(value__, "page")) {
const value___ = value__["page"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.page.page`, 'integer');
}
if (value__["start"] !== undefined && hasOwn(value__, "start")) {
const value___ = value__["start"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.page.start`, 'integer');
}
if (value__["end"] !== undefined && hasOwn(value__, "end")) {
const value___ = value__["end"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.page.end`, 'integer');
}
}
}
if (value_["block"] !== undefined && hasOwn(value_, "block")) {
const value__ = value_["block"];
if (!(isObject(value__))) wrongType(list, `${path}.offset.block`, 'object');
else {
if (value__["block"] !== undefined && hasOwn(value__, "block")) {
const value___ = value__["block"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.block.block`, 'integer');
}
if (value__["start"] !== undefined && hasOwn(value__, "start")) {
const value___ = value__["start"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.block.start`, 'integer');
}
if (value__["end"] !== undefined && hasOwn(value__, "end")) {
const value___ = value__["end"];
if (!((typeof value___ === 'number' && Math.trunc(value___) === value___))) wrongType(list, `${path}.offset.block.end`, 'integer');
}
}
}
}
}
if (value["document_index"] !== undefined && hasOwn(value, "document_index")) {
const value_ = value["document_index"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.document_index`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.document_index`, 'must be >= 0');
}
}
};
const checkGuardrail = (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["stage"] !== undefined && hasOwn(value, "stage")) {
const value_ = value["stage"];
if (value_ !== 'input' && value_ !== 'output') report(list, 'unknown-value', `${path}.stage`, 'must be one of input, output');
}
if (value["verdict"] !== undefined && hasOwn(value, "verdict")) {
const value_ = value["verdict"];
if (value_ !== 'allowed' && value_ !== 'flagged' && value_ !== 'blocked' && value_ !== 'modified') report(list, 'unknown-value', `${path}.verdict`, 'must be one of allowed, flagged, blocked, modified');
}
if (value["categories"] !== undefined && hasOwn(value, "categories")) {
const value_ = value["categories"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.categories`, 'array');
else value_.forEach((value__, value__at) => {
if (!(isObject(value__))) wrongType(list, `${path}.categories[${value__at}]`, 'object');
else {
if (value__["name"] !== undefined && hasOwn(value__, "name")) {
const value___ = value__["name"];
if (!(typeof value___ === 'string')) wrongType(list, `${path}.categories[${value__at}].name`, 'string');
}
if (value__["score"] !== undefined && hasOwn(value__, "score")) {
const value___ = value__["score"];
if (!(typeof value___ === 'number')) wrongType(list, `${path}.categories[${value__at}].score`, 'number');
}
}
});
}
if (value["detector"] !== undefined && hasOwn(value, "detector")) {
const value_ = value["detector"];
if (!(isObject(value_))) wrongType(list, `${path}.detector`, 'object');
else {
if (value_["name"] !== undefined && hasOwn(value_, "name")) {
const value__ = value_["name"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.detector.name`, 'string');
}
if (value_["version"] !== undefined && hasOwn(value_, "version")) {
const value__ = value_["version"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.detector.version`, 'string');
}
}
}
if (value["explanation"] !== undefined && hasOwn(value, "explanation")) {
const value_ = value["explanation"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.explanation`, 'string');
}
}
};

/** Checks of payloads by type. Types without members of their own accept any object, and have no check. */
export const validators: ReadonlyMap<string, (data: unknown, list: IssueList, path: string) => void> = /* @__PURE__ */ new Map([
['session.started', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["label"] !== undefined && hasOwn(value, "label")) {
const value_ = value["label"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.label`, 'string');
}
if (value["parent"] !== undefined && hasOwn(value, "parent")) {
const value_ = value["parent"];
if (!(isObject(value_))) wrongType(list, `${path}.parent`, 'object');
else {
if (!(value_["session"] !== undefined && hasOwn(value_, "session"))) report(list, 'missing-member', `${path}.parent.session`, 'is required');
if (value_["session"] !== undefined && hasOwn(value_, "session")) {
const value__ = value_["session"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.parent.session`, 'string');
}
if (value_["run"] !== undefined && hasOwn(value_, "run")) {
const value__ = value_["run"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.parent.run`, 'string');
}
if (value_["agent"] !== undefined && hasOwn(value_, "agent")) {
const value__ = value_["agent"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.parent.agent`, 'string');
}
}
}
if (value["client"] !== undefined && hasOwn(value, "client")) {
const value_ = value["client"];
if (!(isObject(value_))) wrongType(list, `${path}.client`, 'object');
else {
if (!(value_["name"] !== undefined && hasOwn(value_, "name"))) report(list, 'missing-member', `${path}.client.name`, 'is required');
if (value_["name"] !== undefined && hasOwn(value_, "name")) {
const value__ = value_["name"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.client.name`, 'string');
}
if (value_["version"] !== undefined && hasOwn(value_, "version")) {
const value__ = value_["version"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.client.version`, 'string');
}
}
}
if (value["gen_ai.request.model"] !== undefined && hasOwn(value, "gen_ai.request.model")) {
const value_ = value["gen_ai.request.model"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}["gen_ai.request.model"]`, 'string');
}
if (value["cwd"] !== undefined && hasOwn(value, "cwd")) {
const value_ = value["cwd"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.cwd`, 'string');
}
}
}],
['session.ended', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (value_ !== 'normal' && value_ !== 'error' && value_ !== 'timeout' && value_ !== 'killed' && value_ !== 'compaction') report(list, 'unknown-value', `${path}.reason`, 'must be one of normal, error, timeout, killed, compaction');
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
if (value["runs"] !== undefined && hasOwn(value, "runs")) {
const value_ = value["runs"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.runs`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.runs`, 'must be >= 0');
}
}
}],
['run.started', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["trigger"] !== undefined && hasOwn(value, "trigger")) {
const value_ = value["trigger"];
if (value_ !== 'user' && value_ !== 'schedule' && value_ !== 'agent' && value_ !== 'control' && value_ !== 'resume') report(list, 'unknown-value', `${path}.trigger`, 'must be one of user, schedule, agent, control, resume');
}
if (value["prompt"] !== undefined && hasOwn(value, "prompt")) {
const value_ = value["prompt"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.prompt`, 'string');
}
if (value["gen_ai.usage.input_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.input_tokens")) {
const value_ = value["gen_ai.usage.input_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.input_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.input_tokens"]`, 'must be >= 0');
}
if (value["gen_ai.usage.output_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.output_tokens")) {
const value_ = value["gen_ai.usage.output_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.output_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.output_tokens"]`, 'must be >= 0');
}
if (value["cost"] !== undefined && hasOwn(value, "cost")) {
const value_ = value["cost"];
checkCost(value_, list, `${path}.cost`);
}
}
}],
['run.finished', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
if (value["summary"] !== undefined && hasOwn(value, "summary")) {
const value_ = value["summary"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.summary`, 'string');
}
if (value["gen_ai.usage.input_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.input_tokens")) {
const value_ = value["gen_ai.usage.input_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.input_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.input_tokens"]`, 'must be >= 0');
}
if (value["gen_ai.usage.output_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.output_tokens")) {
const value_ = value["gen_ai.usage.output_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.output_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.output_tokens"]`, 'must be >= 0');
}
if (value["cost"] !== undefined && hasOwn(value, "cost")) {
const value_ = value["cost"];
checkCost(value_, list, `${path}.cost`);
}
}
}],
['run.failed', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["reason"] !== undefined && hasOwn(value, "reason"))) report(list, 'missing-member', `${path}.reason`, 'is required');
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.reason`, 'string');
}
if (value["error"] !== undefined && hasOwn(value, "error")) {
const value_ = value["error"];
checkErrorInfo(value_, list, `${path}.error`);
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['run.cancelled', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["by"] !== undefined && hasOwn(value, "by")) {
const value_ = value["by"];
if (value_ !== 'user' && value_ !== 'control' && value_ !== 'policy' && value_ !== 'shutdown') report(list, 'unknown-value', `${path}.by`, 'must be one of user, control, policy, shutdown');
}
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.reason`, 'string');
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['tool.requested', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["tool"] !== undefined && hasOwn(value, "tool"))) report(list, 'missing-member', `${path}.tool`, 'is required');
if (value["tool"] !== undefined && hasOwn(value, "tool")) {
const value_ = value["tool"];
checkToolRef(value_, list, `${path}.tool`);
}
if (value["args_digest"] !== undefined && hasOwn(value, "args_digest")) {
const value_ = value["args_digest"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.args_digest`, 'string');
}
if (value["args_redacted"] !== undefined && hasOwn(value, "args_redacted")) {
const value_ = value["args_redacted"];
if (!(isObject(value_))) wrongType(list, `${path}.args_redacted`, 'object');
}
if (value["args"] !== undefined && hasOwn(value, "args")) {
const value_ = value["args"];
if (!(isObject(value_))) wrongType(list, `${path}.args`, 'object');
}
}
}],
['tool.completed', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["tool"] !== undefined && hasOwn(value, "tool"))) report(list, 'missing-member', `${path}.tool`, 'is required');
if (value["tool"] !== undefined && hasOwn(value, "tool")) {
const value_ = value["tool"];
checkToolRef(value_, list, `${path}.tool`);
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
if (value["status"] !== undefined && hasOwn(value, "status")) {
const value_ = value["status"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.status`, 'string');
}
if (value["result_digest"] !== undefined && hasOwn(value, "result_digest")) {
const value_ = value["result_digest"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.result_digest`, 'string');
}
if (value["result_redacted"] !== undefined && hasOwn(value, "result_redacted")) {
const value_ = value["result_redacted"];
if (!(isObject(value_) || typeof value_ === 'string')) wrongType(list, `${path}.result_redacted`, 'object or string');
}
if (value["result"] !== undefined && hasOwn(value, "result")) {
const value_ = value["result"];
if (!(isObject(value_) || typeof value_ === 'string')) wrongType(list, `${path}.result`, 'object or string');
}
if (value["gen_ai.usage.input_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.input_tokens")) {
const value_ = value["gen_ai.usage.input_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.input_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.input_tokens"]`, 'must be >= 0');
}
if (value["gen_ai.usage.output_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.output_tokens")) {
const value_ = value["gen_ai.usage.output_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.output_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.output_tokens"]`, 'must be >= 0');
}
if (value["cost"] !== undefined && hasOwn(value, "cost")) {
const value_ = value["cost"];
checkCost(value_, list, `${path}.cost`);
}
}
}],
['tool.failed', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["tool"] !== undefined && hasOwn(value, "tool"))) report(list, 'missing-member', `${path}.tool`, 'is required');
if (!(value["error"] !== undefined && hasOwn(value, "error"))) report(list, 'missing-member', `${path}.error`, 'is required');
if (value["tool"] !== undefined && hasOwn(value, "tool")) {
const value_ = value["tool"];
checkToolRef(value_, list, `${path}.tool`);
}
if (value["error"] !== undefined && hasOwn(value, "error")) {
const value_ = value["error"];
checkErrorInfo(value_, list, `${path}.error`);
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['tool.denied', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["tool"] !== undefined && hasOwn(value, "tool"))) report(list, 'missing-member', `${path}.tool`, 'is required');
if (!(value["by"] !== undefined && hasOwn(value, "by"))) report(list, 'missing-member', `${path}.by`, 'is required');
if (value["tool"] !== undefined && hasOwn(value, "tool")) {
const value_ = value["tool"];
checkToolRef(value_, list, `${path}.tool`);
}
if (value["by"] !== undefined && hasOwn(value, "by")) {
const value_ = value["by"];
if (value_ !== 'policy' && value_ !== 'user_setting' && value_ !== 'runtime') report(list, 'unknown-value', `${path}.by`, 'must be one of policy, user_setting, runtime');
}
if (value["rule"] !== undefined && hasOwn(value, "rule")) {
const value_ = value["rule"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.rule`, 'string');
}
}
}],
['attention.requested', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["kind"] !== undefined && hasOwn(value, "kind"))) report(list, 'missing-member', `${path}.kind`, 'is required');
if (!(value["prompt"] !== undefined && hasOwn(value, "prompt"))) report(list, 'missing-member', `${path}.prompt`, 'is required');
if (value["kind"] !== undefined && hasOwn(value, "kind")) {
const value_ = value["kind"];
if (value_ !== 'permission' && value_ !== 'input' && value_ !== 'auth' && value_ !== 'review' && value_ !== 'form' && value_ !== 'other') report(list, 'unknown-value', `${path}.kind`, 'must be one of permission, input, auth, review, form, other');
}
if (value["prompt"] !== undefined && hasOwn(value, "prompt")) {
const value_ = value["prompt"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.prompt`, 'string');
}
if (value["options"] !== undefined && hasOwn(value, "options")) {
const value_ = value["options"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.options`, 'array');
else value_.forEach((value__, value__at) => {
checkChoice(value__, list, `${path}.options[${value__at}]`);
});
}
if (value["fields"] !== undefined && hasOwn(value, "fields")) {
const value_ = value["fields"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.fields`, 'array');
else value_.forEach((value__, value__at) => {
checkFieldSpec(value__, list, `${path}.fields[${value__at}]`);
});
}
if (value["expires_at"] !== undefined && hasOwn(value, "expires_at")) {
const value_ = value["expires_at"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.expires_at`, 'string');
else if (!isRfc3339(value_)) report(list, 'invalid-format', `${path}.expires_at`, 'is not a date-time');
}
if (value["respond_via"] !== undefined && hasOwn(value, "respond_via")) {
const value_ = value["respond_via"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.respond_via`, 'array');
else value_.forEach((value__, value__at) => {
if (value__ !== 'control' && value__ !== 'oob') report(list, 'unknown-value', `${path}.respond_via[${value__at}]`, 'must be one of control, oob');
});
}
if (value["context"] !== undefined && hasOwn(value, "context")) {
const value_ = value["context"];
if (!(isObject(value_))) wrongType(list, `${path}.context`, 'object');
}
}
}],
['attention.answered', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["answer"] !== undefined && hasOwn(value, "answer"))) report(list, 'missing-member', `${path}.answer`, 'is required');
if (value["answer"] !== undefined && hasOwn(value, "answer")) {
const value_ = value["answer"];
checkAnswer(value_, list, `${path}.answer`);
}
if (value["by"] !== undefined && hasOwn(value, "by")) {
const value_ = value["by"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.by`, 'string');
}
if (value["via"] !== undefined && hasOwn(value, "via")) {
const value_ = value["via"];
if (value_ !== 'control' && value_ !== 'oob') report(list, 'unknown-value', `${path}.via`, 'must be one of control, oob');
}
}
}],
['attention.resolved', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["resolution"] !== undefined && hasOwn(value, "resolution"))) report(list, 'missing-member', `${path}.resolution`, 'is required');
if (value["resolution"] !== undefined && hasOwn(value, "resolution")) {
const value_ = value["resolution"];
if (value_ !== 'answered' && value_ !== 'auto' && value_ !== 'dismissed') report(list, 'unknown-value', `${path}.resolution`, 'must be one of answered, auto, dismissed');
}
if (value["latency_ms"] !== undefined && hasOwn(value, "latency_ms")) {
const value_ = value["latency_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.latency_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.latency_ms`, 'must be >= 0');
}
}
}],
['attention.timeout', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["after_ms"] !== undefined && hasOwn(value, "after_ms")) {
const value_ = value["after_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.after_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.after_ms`, 'must be >= 0');
}
}
}],
['session.compacted', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["trigger"] !== undefined && hasOwn(value, "trigger")) {
const value_ = value["trigger"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.trigger`, 'string');
}
if (value["strategy"] !== undefined && hasOwn(value, "strategy")) {
const value_ = value["strategy"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.strategy`, 'string');
}
if (value["estimated_token_count"] !== undefined && hasOwn(value, "estimated_token_count")) {
const value_ = value["estimated_token_count"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.estimated_token_count`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.estimated_token_count`, 'must be >= 0');
}
if (value["forgotten"] !== undefined && hasOwn(value, "forgotten")) {
const value_ = value["forgotten"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.forgotten`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.forgotten`, 'must be >= 0');
}
if (value["gen_ai.usage.input_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.input_tokens")) {
const value_ = value["gen_ai.usage.input_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.input_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.input_tokens"]`, 'must be >= 0');
}
if (value["gen_ai.usage.output_tokens"] !== undefined && hasOwn(value, "gen_ai.usage.output_tokens")) {
const value_ = value["gen_ai.usage.output_tokens"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}["gen_ai.usage.output_tokens"]`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}["gen_ai.usage.output_tokens"]`, 'must be >= 0');
}
}
}],
['run.step.started', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["name"] !== undefined && hasOwn(value, "name")) {
const value_ = value["name"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.name`, 'string');
}
if (value["initial_num_steps"] !== undefined && hasOwn(value, "initial_num_steps")) {
const value_ = value["initial_num_steps"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.initial_num_steps`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.initial_num_steps`, 'must be >= 0');
}
}
}],
['run.step.finished', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["status"] !== undefined && hasOwn(value, "status")) {
const value_ = value["status"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.status`, 'string');
}
}
}],
['progress.status', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["message"] !== undefined && hasOwn(value, "message")) {
const value_ = value["message"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.message`, 'string');
}
if (value["phase"] !== undefined && hasOwn(value, "phase")) {
const value_ = value["phase"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.phase`, 'string');
}
if (value["percent"] !== undefined && hasOwn(value, "percent")) {
const value_ = value["percent"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.percent`, 'number');
if (typeof value_ === 'number' && !(value_ <= 100)) report(list, 'out-of-range', `${path}.percent`, 'must be <= 100');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.percent`, 'must be >= 0');
}
}
}],
['progress.task.planned', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["task"] !== undefined && hasOwn(value, "task")) {
const value_ = value["task"];
if (!(isObject(value_))) wrongType(list, `${path}.task`, 'object');
else {
if (value_["id"] !== undefined && hasOwn(value_, "id")) {
const value__ = value_["id"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.task.id`, 'string');
}
if (value_["title"] !== undefined && hasOwn(value_, "title")) {
const value__ = value_["title"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.task.title`, 'string');
}
}
}
if (value["parent"] !== undefined && hasOwn(value, "parent")) {
const value_ = value["parent"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.parent`, 'string');
}
}
}],
['progress.task.completed', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["task"] !== undefined && hasOwn(value, "task")) {
const value_ = value["task"];
if (!(isObject(value_))) wrongType(list, `${path}.task`, 'object');
else {
if (value_["id"] !== undefined && hasOwn(value_, "id")) {
const value__ = value_["id"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.task.id`, 'string');
}
if (value_["title"] !== undefined && hasOwn(value_, "title")) {
const value__ = value_["title"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.task.title`, 'string');
}
}
}
if (value["status"] !== undefined && hasOwn(value, "status")) {
const value_ = value["status"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.status`, 'string');
}
}
}],
['progress.artifact.produced', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["artifact"] !== undefined && hasOwn(value, "artifact")) {
const value_ = value["artifact"];
if (!(isObject(value_))) wrongType(list, `${path}.artifact`, 'object');
else {
if (value_["id"] !== undefined && hasOwn(value_, "id")) {
const value__ = value_["id"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.artifact.id`, 'string');
}
if (value_["name"] !== undefined && hasOwn(value_, "name")) {
const value__ = value_["name"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.artifact.name`, 'string');
}
if (value_["mime"] !== undefined && hasOwn(value_, "mime")) {
const value__ = value_["mime"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.artifact.mime`, 'string');
}
if (value_["bytes"] !== undefined && hasOwn(value_, "bytes")) {
const value__ = value_["bytes"];
if (!((typeof value__ === 'number' && Math.trunc(value__) === value__))) wrongType(list, `${path}.artifact.bytes`, 'integer');
if (typeof value__ === 'number' && !(value__ >= 0)) report(list, 'out-of-range', `${path}.artifact.bytes`, 'must be >= 0');
}
if (value_["uri"] !== undefined && hasOwn(value_, "uri")) {
const value__ = value_["uri"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.artifact.uri`, 'string');
}
}
}
}
}],
['delegation.subagent.started', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["child"] !== undefined && hasOwn(value, "child")) {
const value_ = value["child"];
if (!(isObject(value_))) wrongType(list, `${path}.child`, 'object');
else {
if (value_["session"] !== undefined && hasOwn(value_, "session")) {
const value__ = value_["session"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.session`, 'string');
}
if (value_["run"] !== undefined && hasOwn(value_, "run")) {
const value__ = value_["run"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.run`, 'string');
}
if (value_["agent"] !== undefined && hasOwn(value_, "agent")) {
const value__ = value_["agent"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.agent`, 'string');
}
}
}
if (value["agent_type"] !== undefined && hasOwn(value, "agent_type")) {
const value_ = value["agent_type"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.agent_type`, 'string');
}
if (value["role"] !== undefined && hasOwn(value, "role")) {
const value_ = value["role"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.role`, 'string');
}
}
}],
['delegation.subagent.stopped', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["child"] !== undefined && hasOwn(value, "child")) {
const value_ = value["child"];
if (!(isObject(value_))) wrongType(list, `${path}.child`, 'object');
else {
if (value_["session"] !== undefined && hasOwn(value_, "session")) {
const value__ = value_["session"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.session`, 'string');
}
if (value_["run"] !== undefined && hasOwn(value_, "run")) {
const value__ = value_["run"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.run`, 'string');
}
if (value_["agent"] !== undefined && hasOwn(value_, "agent")) {
const value__ = value_["agent"];
if (!(typeof value__ === 'string')) wrongType(list, `${path}.child.agent`, 'string');
}
}
}
if (value["agent_type"] !== undefined && hasOwn(value, "agent_type")) {
const value_ = value["agent_type"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.agent_type`, 'string');
}
if (value["status"] !== undefined && hasOwn(value, "status")) {
const value_ = value["status"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.status`, 'string');
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['attention.routed', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["to"] !== undefined && hasOwn(value, "to")) {
const value_ = value["to"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.to`, 'string');
}
if (value["via"] !== undefined && hasOwn(value, "via")) {
const value_ = value["via"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.via`, 'string');
}
}
}],
['agent.presence', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["state"] !== undefined && hasOwn(value, "state"))) report(list, 'missing-member', `${path}.state`, 'is required');
if (value["state"] !== undefined && hasOwn(value, "state")) {
const value_ = value["state"];
if (value_ !== 'online' && value_ !== 'offline' && value_ !== 'busy') report(list, 'unknown-value', `${path}.state`, 'must be one of online, offline, busy');
}
}
}],
['agent.idle', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["since_ms"] !== undefined && hasOwn(value, "since_ms")) {
const value_ = value["since_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.since_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.since_ms`, 'must be >= 0');
}
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.reason`, 'string');
}
}
}],
['agent.health', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["status"] !== undefined && hasOwn(value, "status"))) report(list, 'missing-member', `${path}.status`, 'is required');
if (value["status"] !== undefined && hasOwn(value, "status")) {
const value_ = value["status"];
if (value_ !== 'ok' && value_ !== 'degraded' && value_ !== 'failing') report(list, 'unknown-value', `${path}.status`, 'must be one of ok, degraded, failing');
}
if (value["detail"] !== undefined && hasOwn(value, "detail")) {
const value_ = value["detail"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.detail`, 'string');
}
}
}],
['agent.heartbeat', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["tick"] !== undefined && hasOwn(value, "tick")) {
const value_ = value["tick"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.tick`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.tick`, 'must be >= 0');
}
if (value["interval_ms"] !== undefined && hasOwn(value, "interval_ms")) {
const value_ = value["interval_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.interval_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.interval_ms`, 'must be >= 0');
}
}
}],
['error.raised', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["error"] !== undefined && hasOwn(value, "error")) {
const value_ = value["error"];
checkErrorInfo(value_, list, `${path}.error`);
}
if (value["code"] !== undefined && hasOwn(value, "code")) {
const value_ = value["code"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.code`, 'string');
}
if (value["fatal"] !== undefined && hasOwn(value, "fatal")) {
const value_ = value["fatal"];
if (!(typeof value_ === 'boolean')) wrongType(list, `${path}.fatal`, 'boolean');
}
}
}],
['state.snapshot', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["state"] !== undefined && hasOwn(value, "state")) {
const value_ = value["state"];
if (!(isObject(value_))) wrongType(list, `${path}.state`, 'object');
}
if (value["key"] !== undefined && hasOwn(value, "key")) {
const value_ = value["key"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.key`, 'string');
}
if (value["rev"] !== undefined && hasOwn(value, "rev")) {
const value_ = value["rev"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.rev`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.rev`, 'must be >= 0');
}
}
}],
['state.delta', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["delta"] !== undefined && hasOwn(value, "delta")) {
const value_ = value["delta"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.delta`, 'array');
else value_.forEach((value__, value__at) => {
if (!(isObject(value__))) wrongType(list, `${path}.delta[${value__at}]`, 'object');
});
}
if (value["key"] !== undefined && hasOwn(value, "key")) {
const value_ = value["key"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.key`, 'string');
}
if (value["rev"] !== undefined && hasOwn(value, "rev")) {
const value_ = value["rev"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.rev`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.rev`, 'must be >= 0');
}
}
}],
['resource.retrieval.requested', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["query"] !== undefined && hasOwn(value, "query")) {
const value_ = value["query"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.query`, 'string');
}
if (value["query_digest"] !== undefined && hasOwn(value, "query_digest")) {
const value_ = value["query_digest"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.query_digest`, 'string');
}
if (value["corpus"] !== undefined && hasOwn(value, "corpus")) {
const value_ = value["corpus"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.corpus`, 'string');
}
if (value["top_k"] !== undefined && hasOwn(value, "top_k")) {
const value_ = value["top_k"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.top_k`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.top_k`, 'must be >= 0');
}
}
}],
['resource.retrieval.returned', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["documents"] !== undefined && hasOwn(value, "documents")) {
const value_ = value["documents"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.documents`, 'array');
else value_.forEach((value__, value__at) => {
checkSourceDocument(value__, list, `${path}.documents[${value__at}]`);
});
}
if (value["count"] !== undefined && hasOwn(value, "count")) {
const value_ = value["count"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.count`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.count`, 'must be >= 0');
}
if (value["corpus"] !== undefined && hasOwn(value, "corpus")) {
const value_ = value["corpus"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.corpus`, 'string');
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['resource.retrieval.reranked', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["query"] !== undefined && hasOwn(value, "query")) {
const value_ = value["query"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.query`, 'string');
}
if (value["query_digest"] !== undefined && hasOwn(value, "query_digest")) {
const value_ = value["query_digest"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.query_digest`, 'string');
}
if (value["model"] !== undefined && hasOwn(value, "model")) {
const value_ = value["model"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.model`, 'string');
}
if (value["top_k"] !== undefined && hasOwn(value, "top_k")) {
const value_ = value["top_k"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.top_k`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.top_k`, 'must be >= 0');
}
if (value["input_documents"] !== undefined && hasOwn(value, "input_documents")) {
const value_ = value["input_documents"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.input_documents`, 'array');
else value_.forEach((value__, value__at) => {
checkSourceDocument(value__, list, `${path}.input_documents[${value__at}]`);
});
}
if (value["output_documents"] !== undefined && hasOwn(value, "output_documents")) {
const value_ = value["output_documents"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.output_documents`, 'array');
else value_.forEach((value__, value__at) => {
checkSourceDocument(value__, list, `${path}.output_documents[${value__at}]`);
});
}
if (value["count"] !== undefined && hasOwn(value, "count")) {
const value_ = value["count"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.count`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.count`, 'must be >= 0');
}
if (value["duration_ms"] !== undefined && hasOwn(value, "duration_ms")) {
const value_ = value["duration_ms"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.duration_ms`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.duration_ms`, 'must be >= 0');
}
}
}],
['resource.citation.recorded', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["citations"] !== undefined && hasOwn(value, "citations")) {
const value_ = value["citations"];
if (!(Array.isArray(value_))) wrongType(list, `${path}.citations`, 'array');
else value_.forEach((value__, value__at) => {
checkCitation(value__, list, `${path}.citations[${value__at}]`);
});
}
if (value["count"] !== undefined && hasOwn(value, "count")) {
const value_ = value["count"];
if (!((typeof value_ === 'number' && Math.trunc(value_) === value_))) wrongType(list, `${path}.count`, 'integer');
if (typeof value_ === 'number' && !(value_ >= 0)) report(list, 'out-of-range', `${path}.count`, 'must be >= 0');
}
}
}],
['assessment.evaluation.recorded', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["gen_ai.evaluation.name"] !== undefined && hasOwn(value, "gen_ai.evaluation.name")) {
const value_ = value["gen_ai.evaluation.name"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}["gen_ai.evaluation.name"]`, 'string');
}
if (value["gen_ai.evaluation.score.value"] !== undefined && hasOwn(value, "gen_ai.evaluation.score.value")) {
const value_ = value["gen_ai.evaluation.score.value"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}["gen_ai.evaluation.score.value"]`, 'number');
}
if (value["gen_ai.evaluation.score.label"] !== undefined && hasOwn(value, "gen_ai.evaluation.score.label")) {
const value_ = value["gen_ai.evaluation.score.label"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}["gen_ai.evaluation.score.label"]`, 'string');
}
if (value["gen_ai.evaluation.explanation"] !== undefined && hasOwn(value, "gen_ai.evaluation.explanation")) {
const value_ = value["gen_ai.evaluation.explanation"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}["gen_ai.evaluation.explanation"]`, 'string');
}
if (value["evaluator"] !== undefined && hasOwn(value, "evaluator")) {
const value_ = value["evaluator"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.evaluator`, 'string');
}
}
}],
['assessment.feedback.received', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["rating"] !== undefined && hasOwn(value, "rating")) {
const value_ = value["rating"];
if (!(typeof value_ === 'number')) wrongType(list, `${path}.rating`, 'number');
}
if (value["label"] !== undefined && hasOwn(value, "label")) {
const value_ = value["label"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.label`, 'string');
}
if (value["comment"] !== undefined && hasOwn(value, "comment")) {
const value_ = value["comment"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.comment`, 'string');
}
if (value["correction"] !== undefined && hasOwn(value, "correction")) {
const value_ = value["correction"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.correction`, 'string');
}
if (value["source"] !== undefined && hasOwn(value, "source")) {
const value_ = value["source"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.source`, 'string');
}
}
}],
['assessment.guardrail.recorded', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (value["guardrail"] !== undefined && hasOwn(value, "guardrail")) {
const value_ = value["guardrail"];
checkGuardrail(value_, list, `${path}.guardrail`);
}
}
}],
['control.attention.respond', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["answer"] !== undefined && hasOwn(value, "answer"))) report(list, 'missing-member', `${path}.answer`, 'is required');
if (value["answer"] !== undefined && hasOwn(value, "answer")) {
const value_ = value["answer"];
checkAnswer(value_, list, `${path}.answer`);
}
}
}],
['control.cancel', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["scope"] !== undefined && hasOwn(value, "scope"))) report(list, 'missing-member', `${path}.scope`, 'is required');
if (value["scope"] !== undefined && hasOwn(value, "scope")) {
const value_ = value["scope"];
if (value_ !== 'run' && value_ !== 'session') report(list, 'unknown-value', `${path}.scope`, 'must be one of run, session');
}
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.reason`, 'string');
}
}
}],
['control.rejected', (value, list, path) => {
if (!(isObject(value))) wrongType(list, `${path}`, 'object');
else {
if (!(value["reason"] !== undefined && hasOwn(value, "reason"))) report(list, 'missing-member', `${path}.reason`, 'is required');
if (value["reason"] !== undefined && hasOwn(value, "reason")) {
const value_ = value["reason"];
if (value_ !== 'unsupported' && value_ !== 'unauthorized' && value_ !== 'busy' && value_ !== 'refused' && value_ !== 'invalid') report(list, 'unknown-value', `${path}.reason`, 'must be one of unsupported, unauthorized, busy, refused, invalid');
}
if (value["detail"] !== undefined && hasOwn(value, "detail")) {
const value_ = value["detail"];
if (!(typeof value_ === 'string')) wrongType(list, `${path}.detail`, 'string');
}
}
}],
]);
