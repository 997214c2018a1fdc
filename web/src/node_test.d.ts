// As much of Node's test runner as the unit tests use. @types/node would give the browser's code Node's globals too.
declare module "node:test" {
  export function test(name: string, run: () => unknown): void;
}

declare module "node:assert/strict" {
  const assert: {
    (value: unknown, message?: string): asserts value;
    ok(value: unknown, message?: string): asserts value;
    equal(actual: unknown, expected: unknown, message?: string): void;
    fail(message?: string): never;
    notEqual(actual: unknown, expected: unknown, message?: string): void;
    deepEqual(actual: unknown, expected: unknown, message?: string): void;
    match(actual: string, expected: RegExp, message?: string): void;
    doesNotMatch(actual: string, expected: RegExp, message?: string): void;
    throws(run: () => unknown, expected?: object): void;
    rejects(run: Promise<unknown>, expected?: object): Promise<void>;
  };
  export default assert;
}

declare function setImmediate(run: (value?: unknown) => void): unknown;
