import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeEvidence } from '../../../../cli/output/describe-evidence.ts';
import { notificationRouteSchema } from '../../../../contracts/operations/routes.ts';
import { passesRouteFilters } from '../../../../core/notifications/route-match.ts';
import type { AlertChange } from '../../../../core/notifications/tracked-alert.ts';
import { renderSms } from '../../../../services/notifier/channels/sms-text.ts';
import { compose, FOR_PROGRAMS, track, type Setting } from '../../../support/composed-alert.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';
import { differenceRule, formulaChange } from '../../../support/formula-alerts.ts';

useFixedDate();

type Change = Partial<AlertChange> & { readonly agoS?: number };

const rule = differenceRule({ duration_s: 120 });
const RAISED = { ...formulaChange(rule, { supply: 68, return: 45 }), agoS: 180 };
const NOW = { ...RAISED, agoS: 0 };
const CLEARED = { ...formulaChange(rule, { supply: 62.5, return: 45 }, 18), kind: 'cleared' } as const;

/** What a program gets, unless the setting has another channel. Without times of day. */
async function textOf(changes: readonly Change[], setting: Setting): Promise<string> {
  const { title, text } = (await compose(track(...changes), { ...FOR_PROGRAMS, ...setting })).content;
  return `${title}\n${text}`.replaceAll(/\d\d:\d\d:\d\d UTC( (on|del) .+? \d{4})?/g, 'T');
}

test("a formula's alert gives the result, the limit and each input, in both languages", async () => {
  assert.equal(
    await textOf([NOW], { rule }),
    'Poor transfer: Mains meter\nMinor, began at T.\ns - r is 23 K, above 20 K (supply 68 °C, return 45 °C).',
  );
  assert.match(
    await textOf([NOW], { rule, language: 'es' }),
    /\ns - r es 23 K, por encima de 20 K \(supply 68 °C, return 45 °C\)\.$/,
  );
  assert.match(await textOf([RAISED], { rule, reason: 'reminder' }), /\nAt T: s - r was 23 K, above 20 K \(supply/);
});

test('a result that is no longer known is dated, and not given as the current one', async () => {
  const evidence = { ...NOW.evidence, formula: { ...NOW.evidence.formula, is_outdated: true } } as const;
  assert.match(
    await textOf([{ ...NOW, evidence }], { rule }),
    /\nAt T: s - r was 23 K, .+\)\. After that, the result became unknown\.$/,
  );
});

test('the all-clear counts from the crossing, and gives the result that ended the alert', async () => {
  assert.deepEqual((await textOf([RAISED, CLEARED], { rule, reason: 'resolved' })).split('\n'), [
    'Resolved: Poor transfer: Mains meter',
    'This alert is resolved.',
    'It began at T and lasted 5 min. Peak severity: Minor.',
    's - r is 17.5 K (supply 62.5 °C, return 45 °C). At T: s - r was 23 K, above 20 K (supply 68 °C, return 45 °C).',
  ]);
});

test('a condition is true or false, a switch has its word, and an unknown input is named', async () => {
  const inputs = { pump: { metric: 'pump' }, flow: { metric: 'flow' }, leak: { metric: 'leak' } };
  const dry = differenceRule({ formula: 'pump &&\n flow == 0 || leak', inputs, limit: 0.5, clear_limit: 0.5 });
  const units = Object.entries({ pump: null, leak: null, flow: 'l/s' });
  const raised = formulaChange(dry, { pump: 1, flow: 0 });
  const cleared = { ...formulaChange(dry, { pump: 1, flow: 1, leak: 0 }), kind: 'cleared' } as const;
  assert.match(
    await textOf([raised], { rule: dry, units }),
    /\npump && flow == 0 \|\| leak is true \(pump: yes, flow 0 l\/s, leak: unknown\)\.$/,
  );
  assert.match(
    await textOf([raised, cleared], { rule: dry, units, language: 'es' }),
    /leak es falso \(pump: sí, flow 1 l\/s, leak: sin fuga\)\. A las T: .+ era verdadero \(.+ leak: desconocido\)\.$/,
  );
});

test('rounding and hysteresis never make the comparison false, and the label is not taken for a unit', async () => {
  const textAt = (supply: number, changed = rule) => textOf([formulaChange(changed, { supply, return: 45 })], { rule });
  assert.match(await textAt(66.123_456), /is 21\.12 K, above 20 K/);
  assert.match(await textAt(65.0002), /is 20\.0002 K, above 20 K/);
  assert.match(await textAt(64), /is 19 K, with a threshold of 20 K/);
  assert.match(await textAt(68, differenceRule({ unit: '/' })), /is 23 \/, above 20 \//);
});

test('an edit, or the other end of a range, is no recovery', async () => {
  const titleAfter = async (changes: object, supply: number, first = RAISED) => {
    const edited = differenceRule({ version: 2, ...changes });
    const cleared = { ...formulaChange(edited, { supply, return: 45 }, edited.clear_limit), kind: 'cleared' } as const;
    return (await textOf([first, cleared], { rule: edited, configuration: undefined })).split(':')[0];
  };
  assert.equal(await titleAfter({ limit: 30, clear_limit: 28 }, 68), 'Ended by a change of limits');
  assert.equal(await titleAfter({ formula: 'r - s' }, 68), 'Ended by a change of limits');
  assert.equal(await titleAfter({ formula: 'r / 10' }, 68), 'Ended by a change of limits');
  assert.equal(await titleAfter({ formula: 'r - s' }, 50), 'Resolved');
  const inKelvin = { s: { metric: 'supply', unit: 'K' }, r: { metric: 'return', unit: 'K' } };
  assert.equal(await titleAfter({ inputs: inKelvin }, 50), 'Resolved');
  assert.equal(await titleAfter({ version: 1, or_below: { limit: 2, clear_limit: 3 } }, 45), 'Still out of range');
});

test('a recipient whose zones the device has left gets the times, and no result or input', async () => {
  for (const changes of [[RAISED], [RAISED, CLEARED]]) {
    const full = (await compose(track(...changes), { rule, ...FOR_PROGRAMS })).content;
    const { content } = await compose(track(...changes), { rule, zones: ['north'], ...FOR_PROGRAMS });
    assert.equal(content.timeline?.split('lasted')[1], full.timeline?.split('lasted')[1]);
    const forPeople = await compose(track(...changes), { rule, zones: ['north'] });
    assert.doesNotMatch(JSON.stringify([content, forPeople.content, forPeople.mail.text]), /s - r|supply|\d K/i);
  }
});

test('an SMS has the result without the formula, a program an abbreviation, and an email all of it', async () => {
  const long = differenceRule({ formula: `s - r${' + 0'.repeat(60)}` });
  const { message, mail } = await compose(track(formulaChange(long, { supply: 68, return: 45 })), { rule: long });
  assert.match(renderSms(message), /, 23 K\nAbove 20 K since .+\nSupply 68 C, return 45 C\.\n/);
  const { content } = await compose(track(formulaChange(long, { supply: 68, return: 45 })), {
    rule: long,
    ...FOR_PROGRAMS,
  });
  assert.match(content.short?.text ?? '', /\ns - r \+ 0 .+… is 23 K, above 20 K/);
  assert.ok(mail.text.includes(long.formula));
});

test('evidence that has passed through release 0.5.0 still gives the result', async () => {
  const stripped = { ...NOW, evidence: { ...NOW.evidence, formula: undefined } };
  assert.match(await textOf([stripped], { rule }), /\nThe formula’s result is 23, above 20\.$/);
});

test('the command line prints the result and the inputs', () => {
  assert.deepEqual(describeEvidence(RAISED.evidence, 'formula'), [
    's - r was 23 K, with a threshold of 20 K (supply 68 Cel, return 45 Cel)',
  ]);
});

test('a route matches a formula as a threshold, and explains that to whoever lists formula', () => {
  const alert = { rule: 'mains', rule_kind: 'formula', severity: 'Minor', status: 'Actual', zones: [] } as const;
  const matches = (kind: string) => passesRouteFilters({ kinds: [kind], status: ['Actual'] }, null, alert);
  assert.deepEqual([matches('threshold'), matches('rate')], [true, false]);
  const refusalOf = (kind: string) => notificationRouteSchema.shape.kinds.safeParse([kind]).error?.issues[0]?.message;
  assert.match(refusalOf('formula') ?? '', /match the kind threshold: write "threshold"/);
  assert.doesNotMatch(refusalOf('other') ?? 'formula', /formula/);
});

test('maintenance ends the alert with a dated result', async () => {
  const evidence = { rule_version: 1, readings: [] };
  assert.match(
    await textOf([RAISED, { kind: 'cancelled', end_reason: 'maintenance', evidence }], { rule }),
    /^No longer monitored: .+ in maintenance\..+\nAt T: s - r was 23 K, above 20 K \([^)]+\)\.$/s,
  );
});

test('a past alert dates the result that ended it', async () => {
  const text = await textOf([{ ...RAISED, past: true }, CLEARED], { rule, reason: 'missed' });
  assert.match(text, /^Past alert: .+\nAt T: s - r was 17\.5 K /s);
});
