import assert from 'node:assert/strict';
import { test } from 'node:test';
import { normaliseMediaType } from '../../../../contracts/protocol/media-type.ts';

test('a content type is the same with and without UTF-8', () => {
  for (const text of [
    'application/json',
    'Application/JSON',
    'application/json; charset=utf-8',
    'application/json;charset="UTF-8"',
    'application/json ; charset=UTF8',
  ]) {
    assert.equal(normaliseMediaType(text), 'application/json', text);
  }
  for (const text of [
    '',
    'application/json; charset=iso-8859-1',
    'application/json, text/plain',
    'application/json;',
    'application/json; charset=utf-8x',
    'text/plain;application/json;charset=utf-8',
  ]) {
    assert.equal(normaliseMediaType(text), text);
  }
});
