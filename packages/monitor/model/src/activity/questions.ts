// Parses the calls in which an agent asks the user questions, along with the answers.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, tryParseJson } from '@aepkit/utils';

import { memberAt, stringAt } from './activity.js';
import { findResultText, findString } from './payloads.js';

const MAX_QUESTIONS = 50;

/** An agent's question, truncated to 1,000 characters, and its whole answer. */
export interface AnsweredQuestion {
  readonly question: string | null;
  /** Null if it wasn't answered. */
  readonly answer: string | null;
}

/** Pairs the questions in a call's input with the answers in its result. */
export function findQuestions(
  input: JsonValue | undefined,
  result: JsonValue | undefined,
): readonly AnsweredQuestion[] {
  const text = findResultText(result);
  const questions = elementsOf(memberAt(input, 'questions')).slice(0, MAX_QUESTIONS);
  if (questions.length === 0) {
    const question = stringAt(findString(input, 'question', 'message'));
    const answer = toAnswer(text.replace(/^User (?:responded|selected): /, ''));
    return question === null ? [] : [{ question, answer }];
  }

  // Codex and Gemini CLI return JSON inside a string.
  const parsed = tryParseJson(text);
  const answers = memberAt(result, 'answers') ?? memberAt(parsed, 'answers');
  return questions.map((entry, index) => ({
    question: stringAt(findString(entry, 'question')),
    answer: toAnswer(findInAnswers(answers, entry, index) ?? findInText(text, entry)),
  }));
}

function toAnswer(text = ''): string | null {
  return text === '' ? null : text;
}

/** Answers are keyed by the question's text, id or index. */
function findInAnswers(
  answers: JsonValue | undefined,
  entry: unknown,
  index: number,
): string | undefined {
  const names = [findString(entry, 'question'), findString(entry, 'id'), String(index)];
  const answer = names.map((name) => memberAt(answers, name ?? '')).find(Boolean);
  if (answer === undefined) return undefined;
  const choices = [memberAt(answer, 'answers') ?? answer].flat();
  return choices.filter((choice) => typeof choice === 'string').join(', ');
}

/** OpenCode writes `"{question}"="{answer}"`, and Qwen Code `**{header}**: {answer}`. */
function findInText(text: string, entry: unknown): string | undefined {
  const textAfter = (start: string): string | undefined => text.split(start, 2)[1];
  return (
    textAfter(`"${findString(entry, 'question')}"="`)?.split(/"(?:, "|\. |\.?$)/, 1)[0] ??
    textAfter(`**${findString(entry, 'header')}**: `)?.split('\n', 1)[0]
  );
}
