import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allowableAddressFailure, privateAddressFailure } from '../../../../core/health/address-failure.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';

test('a channel with a private address needs permission, not a repair', () => {
  const describe = (failure: string) =>
    describeFinding({
      code: 'channel-failing',
      level: 'problem',
      subject: { type: 'channel', id: 'phone' },
      facts: { name: 'Phone', failure, isDisabled: false },
    });
  const { cause, fix } = describe(privateAddressFailure('192.168.1.30'));
  assert.match(cause, /settings\.env/);
  assert.match(fix, /^allow the address and restart/);
  const allowable = allowableAddressFailure({ address: '192.168.1.30', port: 80 });
  assert.match(describe(allowable).fix, /^allow the address(?! and restart)/);
  assert.match(describe('HTTP 500').fix, /^repair the receiver/);
});
