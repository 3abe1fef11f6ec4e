import assert from 'node:assert/strict';
import { test } from 'node:test';

test('a sum is right', () => assert.fail('it is wrong'));
