/** An item's place in a {@link LinkedList}, by which it's deleted. Only the list changes it. */
export interface ListNode<T> {
  readonly item: T;
  previous: ListNode<T> | undefined;
  next: ListNode<T> | undefined;
  isLinked: boolean;
}

/**
 * Holds things that come and go with each message, oldest first. A `Set` would keep them alive
 * until a full garbage collection: V8 links each table that it replaces to the next one, so a
 * single table in the old generation retains all that was in the later ones.
 */
export class LinkedList<T> implements Iterable<T> {
  #first: ListNode<T> | undefined;
  #last: ListNode<T> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get first(): ListNode<T> | undefined {
    return this.#first;
  }

  push(item: T): ListNode<T> {
    const node = { item, previous: this.#last, next: undefined, isLinked: true };
    if (this.#last === undefined) this.#first = node;
    else this.#last.next = node;
    this.#last = node;
    this.#size++;
    return node;
  }

  /** Removes and returns the oldest item. */
  shift(): T | undefined {
    const node = this.#first;
    if (node !== undefined) this.delete(node);
    return node?.item;
  }

  /** Returns false if the node was already deleted. */
  delete(node: ListNode<T>): boolean {
    if (!node.isLinked) return false;
    const { previous, next } = node;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    // A dead node in the old generation would retain its neighbors, like a `Set`'s table.
    node.previous = undefined;
    node.next = undefined;
    node.isLinked = false;
    this.#size--;
    return true;
  }

  /** Yields the present nodes. A loop may delete any of them, and doesn't see new ones. */
  *nodes(): Generator<ListNode<T>, void, undefined> {
    const nodes = [];
    for (let node = this.#first; node !== undefined; node = node.next) nodes.push(node);
    for (const node of nodes) if (node.isLinked) yield node;
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const { item } of this.nodes()) yield item;
  }
}
