import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFirstRun } from './first-run.ts';

test('no message is sent twice', () => assert.ok(!isFirstRun('doubling')));
