import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plainTypeOf } from '../../../../contracts/protocol/media-type.ts';

test('a content type is the same with and without UTF-8', () => {
  for (const text of [
    'application/json',
    'Application/JSON',
    'application/json; charset=utf-8',
    'application/json;charset="UTF-8"',
    'application/json ; charset=UTF8',
  ]) {
    assert.equal(plainTypeOf(text), 'application/json', text);
  }
  for (const text of [
    '',
    'application/json; charset=iso-8859-1',
    'application/json, text/plain',
    'application/json;',
    'application/json; charset=utf-8x',
    'text/plain;application/json;charset=utf-8',
  ]) {
    assert.equal(plainTypeOf(text), text);
  }
});
