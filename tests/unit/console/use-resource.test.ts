import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ApiError } from '../../../console/api/api-error.ts';
import { createResourceLoader } from '../../../console/api/use-resource.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** All that it asks of a page is whether somebody looks. */
before(() =>
  Object.assign(globalThis, { document: { visibilityState: 'visible', removeEventListener: () => undefined } }),
);
after(() => Reflect.deleteProperty(globalThis, 'document'));

test('what a person changes while a page loads does not end its loading again and again', async () => {
  const loader = createResourceLoader<number>();
  let asked = 0;
  let answer = (_: number): void => undefined;
  loader.load = () => {
    asked += 1;
    return new Promise((resolve) => (answer = resolve));
  };
  loader.start(5);
  answer(1);
  await eventually(() => assert.equal(asked, 2));
  loader.mutate((count) => count + 10);
  answer(2);
  await eventually(() => assert.equal(asked, 3));
  assert.equal(loader.data.value, 11, 'an answer to what was asked before takes nothing back');
  using clock = new ManualClock('setTimeout');
  loader.stop();
  loader.mutate((count) => count + 1);
  clock.advance(60_000);
  assert.equal(asked, 3, 'nobody looks any more');
});

test('what the API has no time for is asked again when it says, also where a page loads once or seldom', async () => {
  const busy = {
    type: 'about:blank',
    title: 'busy',
    status: 503,
    code: 'temporary-reduced-capacity',
    retry_after_s: 0.005,
  };
  for (const everyMs of [undefined, 3_600_000]) {
    const loader = createResourceLoader<number>();
    let asked = 0;
    loader.load = () => ((asked += 1) < 3 ? Promise.reject(new ApiError(busy)) : Promise.resolve(asked));
    loader.start(everyMs);
    try {
      await eventually(() => assert.deepEqual([loader.data.value, loader.error.value], [3, undefined]));
    } finally {
      loader.stop();
    }
  }
});

test('changes that come faster than responses do not keep a page from loading', async () => {
  const loader = createResourceLoader<number>();
  const responses: ((value: number) => void)[] = [];
  loader.load = () => new Promise((resolve) => responses.push(resolve));
  loader.start(undefined);
  loader.refresh();
  loader.refresh();
  responses[0]?.(1);
  await eventually(() => assert.deepEqual([loader.data.value, responses.length], [1, 2]));
  loader.stop();
});
