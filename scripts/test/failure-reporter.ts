import { relative } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

/** Failures that only follow from another one. */
const CONSEQUENCES = new Set<unknown>(['subtestsFailed', 'cancelledByParent']);

/** Node reports the tests that a filter leaves out as skipped. */
const FILTERED = /^(test name does not match pattern|'only' option not set)$/;

/**
 * A reporter for Node's test runner. It prints the totals, the skipped tests with their reasons, and the failures with
 * their diagnostics and standard error.
 */
export default async function* reportFailures(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const failures: string[] = [];
  const errorOutput = new Set<string>();
  const skippedByReason = new Map<string, string[]>();
  let isAfterFailure = false;
  for await (const { type, data } of events) {
    if (type === 'test:stderr') errorOutput.add(data.message);
    if (type === 'test:diagnostic' && data.nesting === 0) yield `ℹ ${data.message}\n`;
    else if (type === 'test:diagnostic' && isAfterFailure) failures.push(data.message);
    if (type === 'test:pass' || type === 'test:fail') isAfterFailure = type === 'test:fail';
    if (type === 'test:pass' && data.skip !== undefined && data.skip !== false) {
      const reason = data.skip === true ? 'no reason is given' : data.skip;
      if (!FILTERED.test(reason)) skippedByReason.set(reason, [...(skippedByReason.get(reason) ?? []), data.name]);
    }
    if (type === 'test:fail' && !CONSEQUENCES.has(Reflect.get(data.details.error, 'failureType'))) {
      const error: Error = data.details.error;
      const reason = inspect(error.cause ?? error).replaceAll(/^/gm, '  ');
      failures.push(`test at ${relative('', data.file ?? '')}:${data.line}\n✖ ${data.name}\n${reason}`);
    }
  }
  for (const [reason, names] of skippedByReason) yield `Skipped (${reason}):\n  ${names.join('\n  ')}\n`;
  if (failures.length > 0) yield `${[...errorOutput].join('')}\n✖ failing tests:\n\n${failures.join('\n\n')}\n`;
}
