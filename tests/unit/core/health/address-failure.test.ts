import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import { ForbiddenAddressError } from '../../../../platform/sending/web/ssrf-guard.ts';

test('a channel with a private address needs a setting and a restart, not a repair', () => {
  const describe = (failure: string) =>
    describeFinding({
      code: 'channel-failing',
      level: 'problem',
      subject: { type: 'channel', id: 'phone' },
      facts: { name: 'Phone', failure, isDisabled: false },
    });
  const { cause, fix } = describe(new ForbiddenAddressError('192.168.1.30').message);
  assert.match(cause, /settings\.env/);
  assert.match(fix, /^allow the address and restart/);
  assert.match(describe('HTTP 500').fix, /^repair the receiver/);
});
