/**
 * Journeys that share one platform of separate processes. Each has its own devices, and leaves no route or setting behind
 * that would affect another.
 */
import { after, before, describe, test } from 'node:test';
import type { ApiClient } from '../support/compat/api-client.ts';
import { addApiAndNotifier } from '../support/gateway-platform.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { openExpected, type ExpectedReadings } from '../support/stored-as-expected.ts';
import { feelQuake, replayRecordedQuake, replayRequests } from './shared-platform/data-plane.ts';
import { deliverLateData } from './shared-platform/late-data.ts';
import { followNamesInOtherScripts } from './shared-platform/other-scripts.ts';
import { followRetainedStates } from './shared-platform/retained-states.ts';
import { PORT_CASES, startOnTakenPort } from './shared-platform/taken-ports.ts';
import { followUnits } from './shared-platform/units.ts';

let platform: TestPlatform;
before(async () => {
  platform = await startPlatform({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' });
});
after(() => platform[Symbol.asyncDispose]());

// These come first, because they check that the database holds no other readings.
describe('the data plane', () => {
  let expected: ExpectedReadings;
  before(async () => {
    expected = await openExpected(platform.stores.databaseUrl);
  });
  after(() => expected[Symbol.asyncDispose]());

  test('a quake that a signed fleet feels is stored reading by reading and reaches a subscriber as alerts', () =>
    feelQuake(platform, expected));

  test('a recorded quake is stored as it was recorded, and raises alerts only near it and after it', () =>
    replayRecordedQuake(platform, expected));

  test('the command registers the devices of attackers too, and what is replayed is not stored again', () =>
    replayRequests(platform, expected));

  for (const taken of PORT_CASES) {
    test(`a second ${taken.service} on the same ${taken.variable} is refused with an error that names port and variable`, () =>
      startOnTakenPort(platform, taken));
  }
});

describe('with the API and the notifier', () => {
  let admin: ApiClient;
  before(async () => {
    admin = await addApiAndNotifier(platform);
  });

  test('a backlog reaches people as one message and no machine, and a late leak reaches both', () =>
    deliverLateData(platform));

  test('a change during an outage is stored, and a superseded alarm is not, in every format', () =>
    followRetainedStates(platform));

  test('a value with a name in another script is readable from its first alert on, and after a restart', () =>
    followNamesInOtherScripts(platform, admin));

  test('a limit alerts exactly when the number shown passes the number typed, and the message agrees with Home', () =>
    followUnits(platform, admin));
});
