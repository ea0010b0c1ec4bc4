import type { Library } from './library.ts';

/** The built-in stacks that `using` disposes of, as in `stack.defer(() => producer.disconnect())`. */
export const DISPOSABLE_STACK: Library = {
  source: `
class Stack {
  $disposers = [];
  defer(dispose) {
    this.$disposers.unshift(dispose);
  }
  adopt(value, dispose) {
    this.defer(() => dispose(value));
    return value;
  }
  use(value) {
    return this.adopt(value, () => (value?.[Symbol.asyncDispose] ?? value?.[Symbol.dispose])?.call(value));
  }
  move() {
    const moved = new Stack();
    moved.$disposers = this.$disposers;
    this.$disposers = [];
    return moved;
  }
  async disposeAsync() {
    for (const dispose of this.move().$disposers) await dispose();
  }
  [Symbol.asyncDispose]() {
    return this.disposeAsync();
  }
  dispose() {
    for (const dispose of this.move().$disposers) dispose();
  }
  [Symbol.dispose]() {
    this.dispose();
  }
}
`,
  exports: { AsyncDisposableStack: 'Stack', DisposableStack: 'Stack' },
  isParallel: true,
};
