// Codex has two question tools, and no dedicated hook for either. `request_user_input` blocks until
// it's answered. With `request_user_input_async`, the agent keeps working, and each question stays
// open until a prompt answers it or the turn ends.
//
// Codex doesn't report a question that the user has skipped.
import { elementsOf } from '@aepkit/utils';

import {
  commonTool,
  firstString,
  type HookCall,
  type HookEvent,
  objects,
  own,
  ownString,
  parseEmbedded,
  questionFields,
} from '../kit/index.js';

/** Per call. Any further questions and answers are dropped. */
const MAX_QUESTIONS = 10;
const REPLY = /^<send_user_message_question_reply>\n(.*)\n<\/send_user_message_question_reply>\s*$/;

export function askQuestions(call: HookCall): readonly HookEvent[] {
  const tool = commonTool(call);
  if (tool.name === 'request_user_input_async') {
    const questions = objects(own(tool.input, 'questions'), MAX_QUESTIONS);
    return questions.map((question, index) =>
      asyncQuestionEvent(question, toSubject(tool.call, index)),
    );
  }
  const fields =
    tool.name === 'request_user_input' ? questionFields(call.object('tool_input')) : [];
  if (fields.length === 0) return [];
  const prompt = fields.map((field) => firstString(field, 'label')).join('\n');
  return [{ type: 'attention.requested', tool, data: { kind: 'form', prompt, fields } }];
}

/** The request isn't linked to its call, which returns immediately. */
function asyncQuestionEvent(question: unknown, subject: string): HookEvent {
  const prompt = ownString(question, 'title') ?? '';
  const labels = elementsOf(own(question, 'options')).filter((label) => typeof label === 'string');
  const options = labels.map((label) => ({ label }));
  const fields = questionFields({ questions: [{ question: prompt, options }] });
  return { type: 'attention.requested', subject, data: { kind: 'form', prompt, fields } };
}

export function closeQuestions(prompt: string | undefined): readonly HookEvent[] {
  return parseReplies(prompt).map((reply) => {
    const [, call, index] = elementsOf(parseEmbedded(ownString(reply, 'questionItemId') ?? ''));
    const subject = toSubject(call, index);
    return { type: 'attention.answered', subject, data: { answer: {}, via: 'oob' } };
  });
}

/** Formats a prompt as the terminal shows it, since answers to questions arrive as JSON. */
export function toPlainPrompt(prompt: string | undefined): string | undefined {
  const answers = parseReplies(prompt).map(
    (reply) => `Re: ${ownString(reply, 'question') ?? ''}\n${ownString(reply, 'answer') ?? ''}`,
  );
  return answers.length === 0 ? prompt : answers.join('\n\n').toWellFormed();
}

function parseReplies(prompt = ''): readonly unknown[] {
  const json = REPLY.exec(prompt)?.[1];
  return json === undefined ? [] : objects(parseEmbedded(json), MAX_QUESTIONS);
}

function toSubject(call: unknown, index: unknown): string {
  const id = typeof call === 'string' ? call.replace(/\W/g, '').slice(-6) : '';
  return `question-${id}-${typeof index === 'number' ? index : 0}`;
}
