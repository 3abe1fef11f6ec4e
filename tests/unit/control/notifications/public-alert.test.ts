import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeQuorum } from '../../../../console/components/alert-text.ts';
import { en } from '../../../../console/i18n/en.ts';
import { toPublicAlert } from '../../../../control/notifications/subscribers/public-alert.ts';
import { createTransition } from '../../../support/create-transition.ts';
import { at, estimateOf, HOME, publish } from '../../../support/place-warning.ts';
import { earthquakeRules } from '../../../support/simulated-stations.ts';

test('the public page does not present an alert by strong motion as a quorum of onsets', () => {
  const rule = earthquakeRules().find(({ kind }) => kind === 'quorum');
  const transition = createTransition('raised', { rule: 'earthquake', alert: 1, version: 1, atUs: 0 });
  const readings = ['a', 'b'].map((device, index) => ({ device, metric: 'acc_z', time_us: index * 19e6, value: 1 }));
  const evidence = { ...transition.evidence, limit: 2, measure: 2, readings };
  assert.equal(
    describeQuorum(toPublicAlert({ ...transition, evidence }, rule, []), en, 'en-GB'),
    '2 stations triggered. Raised by sustained strong motion at 2 sites.',
  );
});

test('a place is marked as warned late by its own warning, and not by the first version of the alert', () => {
  const named = [{ id: 'home', name: HOME.name, position: HOME }];
  // The S wave needs 32 s for 120 km, which an M4.2 does not warn.
  const small = publish(undefined, 5, estimateOf(4.2, 120));
  const marks = [30, 40].map((grownS) => {
    const { places } = toPublicAlert(publish(small, grownS, estimateOf(6.5, 120)), undefined, named, at(5));
    const home = places?.find(({ id }) => id === 'home');
    return [home?.name, home?.warned_late];
  });
  assert.deepEqual(marks, [
    [HOME.name, undefined],
    [HOME.name, true],
  ]);
});
