// V8 doesn't say how much work a regular expression took. This matcher backtracks in the same
// order, and counts.
import { type AST, RegExpParser } from '@eslint-community/regexpp';

/** Takes one step, and returns the next, or `undefined` at a dead end. */
type Step = () => Step | undefined;
type Direction = 1 | -1;

const ACCEPT: Step = () => undefined;

export class TooManySteps extends Error {}

/** Replays the searches of one pattern. A loop whose body matches nothing never ends here. */
export class Backtracker {
  readonly #flags: string;
  readonly #start: Step;
  readonly #choices: Step[] = [];
  readonly #choiceOffsets: number[] = [];
  readonly #captures = new Map<AST.Node, { start: number; end: number }>();
  #text = '';
  #offset = 0;
  #steps = 0;
  #maxSteps = 0;

  constructor({ source, flags, unicode }: RegExp) {
    const pattern = new RegExpParser().parsePattern(source, 0, source.length, { unicode });
    this.#flags = `${flags.replace(/[dgy]/g, '')}y`;
    this.#start = this.#branches(pattern, ACCEPT, 1);
  }

  /**
   * Tries each offset from `first` to `last`. `end` is that of the first match, if there's one.
   *
   * @throws TooManySteps
   */
  search(
    text: string,
    [first, last]: readonly [number, number],
    maxSteps: number,
  ): { steps: number; end: number | undefined } {
    this.#choices.length = 0;
    this.#choiceOffsets.length = 0;
    this.#maxSteps = maxSteps;
    this.#text = text;
    this.#steps = 0;
    for (let offset = first; offset <= last; offset += 1) {
      this.#offset = offset;
      if (this.#run(this.#start)) return { steps: this.#steps, end: this.#offset };
    }
    return { steps: this.#steps, end: undefined };
  }

  #run(start: Step): boolean {
    const depth = this.#choices.length;
    let step: Step | undefined = start;
    while (step !== undefined && step !== ACCEPT) {
      this.#steps += 1;
      if (this.#steps > this.#maxSteps) throw new TooManySteps();
      step = step();
      if (step === undefined && this.#choices.length > depth) {
        step = this.#choices.pop();
        this.#offset = this.#choiceOffsets.pop() ?? 0;
      }
    }
    if (step === undefined) return false;
    this.#choices.length = depth;
    this.#choiceOffsets.length = depth;
    return true;
  }

  #either(first: Step, second: Step): Step {
    return () => {
      this.#choices.push(second);
      this.#choiceOffsets.push(this.#offset);
      return first;
    };
  }

  #branches(group: { alternatives: AST.Alternative[] }, next: Step, direction: Direction): Step {
    return group.alternatives
      .map(({ elements }) => (direction === 1 ? elements.toReversed() : elements))
      .map((nodes) => nodes.reduce((rest, node) => this.#compile(node, rest, direction), next))
      .reduceRight((second, first) => this.#either(first, second));
  }

  #compile(node: AST.Element, next: Step, direction: Direction): Step {
    if (node.type === 'Group') return this.#branches(node, next, direction);
    if (node.type === 'CapturingGroup') return this.#capture(node, next, direction);
    if (node.type === 'Quantifier') return this.#repeat(node, 0, next, direction);
    if (node.type === 'Backreference') return this.#backreference(node, next);
    if (node.type === 'Assertion') return this.#assertion(node, next);
    return this.#character(node, next, direction);
  }

  #character({ raw }: AST.Node, next: Step, direction: Direction): Step {
    const pattern = new RegExp(raw, this.#flags);
    const known: boolean[] = [];
    return () => {
      const offset = direction === 1 ? this.#offset : this.#offset - 1;
      const code = this.#text.codePointAt(offset);
      if (code === undefined) return undefined;
      this.#offset += direction;
      known[code] ??= this.#matchesAt(pattern, offset);
      return known[code] ? next : undefined;
    };
  }

  #repeat(node: AST.Quantifier, count: number, next: Step, direction: Direction): Step {
    if (count === node.max) return next;
    // Each round is compiled on first use, since `{0,4000}` rarely gets far.
    let first: Step | undefined;
    const round: Step = () => {
      if (first === undefined) {
        const isLoop = count >= node.min && node.max === Infinity;
        const rest = isLoop ? round : this.#repeat(node, count + 1, next, direction);
        const body = this.#compile(node.element, rest, direction);
        const choice = node.greedy ? this.#either(body, next) : this.#either(next, body);
        first = count < node.min ? body : choice;
      }
      return first();
    };
    return round;
  }

  #assertion(node: AST.Assertion, next: Step): Step {
    if (node.kind !== 'lookahead' && node.kind !== 'lookbehind') {
      const pattern = new RegExp(node.raw, this.#flags);
      return () => (this.#matchesAt(pattern, this.#offset) ? next : undefined);
    }
    const body = this.#branches(node, ACCEPT, node.kind === 'lookahead' ? 1 : -1);
    return () => {
      const offset = this.#offset;
      const isMatch = this.#run(body);
      this.#offset = offset;
      return isMatch === node.negate ? undefined : next;
    };
  }

  #capture(node: AST.CapturingGroup, next: Step, direction: Direction): Step {
    if (node.references.length === 0) return this.#branches(node, next, direction);
    const span = { start: 0, end: 0 };
    this.#captures.set(node, span);
    const mark = (side: 'start' | 'end', rest: Step) => (): Step => {
      span[side] = this.#offset;
      return rest;
    };
    return mark('start', this.#branches(node, mark('end', next), direction));
  }

  #backreference({ resolved }: AST.Backreference, next: Step): Step {
    return () => {
      const { start = 0, end = 0 } = this.#captures.get(resolved as AST.Node) ?? {};
      const offset = this.#offset;
      this.#offset += end - start;
      const isSame = this.#text.slice(offset, this.#offset) === this.#text.slice(start, end);
      return isSame ? next : undefined;
    };
  }

  #matchesAt(pattern: RegExp, offset: number): boolean {
    pattern.lastIndex = offset;
    return pattern.test(this.#text);
  }
}
