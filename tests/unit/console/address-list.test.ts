import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddressList } from '../../../console/pages/channels/address-list.ts';

test('a pasted list gives all its addresses, or none if one is invalid', () => {
  for (const text of ['a@x.org, b@x.org', 'a@x.org b@x.org;', '"Gil, Ana" <a@x.org>; Ben Roy <b@x.org>'])
    assert.deepEqual(parseAddressList(text), ['a@x.org', 'b@x.org'], text);
  for (const text of ['', 'ana', 'a@x.org, b@']) assert.deepEqual(parseAddressList(text), []);
});
