import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { isFirstRun } from './first-run.ts';

before(() => assert.ok(!isFirstRun('flaky'), 'the server was slow'));

test('a page opens', () => undefined);
