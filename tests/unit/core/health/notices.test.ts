import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleNamesOf } from '../../../../core/health/describe-finding.ts';
import { findingKey, type Finding } from '../../../../core/health/finding.ts';
import {
  INITIAL_HEALTH_NOTICE_STATE,
  problemKeysOf,
  problemsToReport,
  warningAndSetupFindings,
  advanceHealthNoticeState,
  type HealthNoticeState,
} from '../../../../core/health/notices.ts';
import { buildHealthNotice } from '../../../../services/notifier/health/notice-text.ts';
import { thresholdRule } from '../../../../testbed/registry/threshold-rule.ts';

/** One character per check: `.` healthy, `?` unknown, `w` no worker, another letter for a problem, its capital for the same about another rule. Returns each notice with its check. */
function noticesOf(checks: string, reachableFrom = 0): string[] {
  let state = INITIAL_HEALTH_NOTICE_STATE;
  return checks.split('').flatMap((check, index) => {
    const namedProblems = /[a-z]/i.test(check) ? [`${check.toLowerCase()}|${check}`] : [];
    const step = advanceHealthNoticeState(state, check === 'w' ? ['no-worker'] : namedProblems, check !== '?');
    const sent = index >= reachableFrom ? step.notice : undefined;
    ({ state } = sent ?? step);
    return sent === undefined ? [] : [`${sent.kind} ${index}`];
  });
}

const clear = (checks: number): string => '.'.repeat(checks);

test('a blip is not reported; a lasting problem is reported once, and so is its end', () => {
  assert.deepEqual(noticesOf('aa.aa.bb.'), []);
  assert.deepEqual(noticesOf(`${'a'.repeat(100)}${clear(100)}`), ['degraded 2', 'recovered 111']);
});

test('a fault that comes and goes all day is two incidents, not hundreds', () => {
  const kinds = noticesOf(`aaaa${clear(20)}`.repeat(360) + clear(200)).map((notice) => notice.split(' ')[0]);
  assert.deepEqual(kinds, ['degraded', 'recovered', 'degraded', 'recovered']);
});

test('a second outage is reported, although another problem has kept the incident open', () => {
  assert.deepEqual(noticesOf(`www${'a'.repeat(60)}${'w'.repeat(100)}`), ['degraded 2', 'degraded 5', 'degraded 65']);
  assert.deepEqual(noticesOf(`www${'aaaawwww'.repeat(20)}`), ['degraded 2', 'degraded 5']);
});

test('during an incident, a new kind of problem is reported once confirmed, and more of the same after five minutes', () => {
  assert.deepEqual(noticesOf(`aaa${'b'.repeat(100)}`), ['degraded 2', 'degraded 5']);
  assert.deepEqual(noticesOf(`aaa${'A'.repeat(100)}`), ['degraded 2', 'degraded 32']);
});

test('the subject names the new problem, and a cause instead of its backlog', () => {
  const findings: Finding[] = [
    { code: 'storing-behind', level: 'problem', facts: { ageS: 40, entries: 9 } },
    { code: 'database-down', level: 'problem', facts: {} },
    { code: 'no-channel', level: 'problem', facts: {} },
  ];
  const subjectAfter = (...reported: string[]): string =>
    buildHealthNotice(problemsToReport(findings, { ...INITIAL_HEALTH_NOTICE_STATE, reported }), 'en', '').title;
  assert.match(subjectAfter(), /the database is down/);
  assert.match(subjectAfter('database-down'), /no notification channel.*, and 1 more$/);
  assert.doesNotMatch(buildHealthNotice(findings, 'en', '', undefined, true).title, /more$/);
});

test('a database that may still be starting is not reported, unless admins already know that it is down', () => {
  const findings: Finding[] = [
    { code: 'storing-behind', level: 'problem', facts: { ageS: 40, entries: 9 } },
    { code: 'database-down', level: 'problem', facts: {} },
    { code: 'no-worker', level: 'problem', facts: {} },
  ];
  const codesAt = (check: number, ...reported: string[]): string[] =>
    problemsToReport(findings, { ...INITIAL_HEALTH_NOTICE_STATE, reported }, check).map(({ code }) => code);
  assert.deepEqual(codesAt(8), ['no-worker']);
  assert.deepEqual(codesAt(9), ['database-down', 'no-worker']);
  assert.deepEqual(codesAt(0, 'database-down'), ['no-worker', 'database-down']);
});

test('unknown is no recovery', () => {
  assert.deepEqual(noticesOf(`aaa${'?'.repeat(100)}`), ['degraded 2']);
});

test('a notice that reaches nobody is tried again, and no recovery follows one that never arrived', () => {
  assert.deepEqual(noticesOf('a'.repeat(10), 7), ['degraded 7']);
  assert.deepEqual(noticesOf(`aaaa${clear(50)}`, 7), []);
});

test('a problem that only became a warning is not announced as resolved', () => {
  const devices = [{ id: 'a', name: 'a' }];
  const facts = { zone: null, hasZones: false, devices, offline: 50, total: 52, delayS: null, isUndetected: true };
  const findings: Finding[] = [
    { code: 'rule-muted', level: 'warning', facts: { until: '2026-12-26T03:26:29.667Z' } },
    { code: 'zone-offline', level: 'warning', facts, isExercise: true },
  ];
  const state = { ...INITIAL_HEALTH_NOTICE_STATE, reported: ['zone-offline'] };
  const { title, text } = buildHealthNotice(warningAndSetupFindings(findings, state), 'en', '');
  assert.equal(title, 'Telltale has partly recovered: 50 of 52 devices offline, and 1 more');
  assert.doesNotMatch(text, /resolved/);
  assert.match(text, /the demo is stopped.*until 2026-12-26 03:26 UTC/s);
  assert.equal(buildHealthNotice(warningAndSetupFindings([], state), 'en', '').title, 'Telltale has recovered');
});

test('the backlog of a reported outage is a new problem only if it does not drain', () => {
  const findings = [{ code: 'storing-behind', level: 'problem', facts: {} }] as Finding[];
  let state: HealthNoticeState = { ...INITIAL_HEALTH_NOTICE_STATE, reported: ['no-worker'], checksSinceNotice: 5 };
  const notices = Array.from({ length: 20 }, (_, check) => {
    const update = advanceHealthNoticeState(state, problemsToReport(findings, state).map(findingKey), true);
    state = update.notice?.state ?? update.state;
    return update.notice ? [`${update.notice.kind} ${check}`] : [];
  });
  assert.deepEqual(notices.flat(), ['degraded 8']);
});

test('a probe that fails while another is still faulty causes its own notice, and a repair causes none', () => {
  let state = INITIAL_HEALTH_NOTICE_STATE;
  const sent = [['Fridge 1'], ['Fridge 1', 'Fridge 2'], ['Fridge 2']].map((names) => {
    const facts = { names, total: names.length, reason: 'the value is -127' };
    const keys = problemKeysOf({
      code: 'value-dropped',
      level: 'problem',
      subject: { type: 'rule', id: 'range' },
      facts,
    });
    let count = 0;
    for (let check = 0; check < 60; check += 1) {
      const step = advanceHealthNoticeState(state, keys, true);
      ({ state } = step.notice ?? step);
      count += Number(step.notice !== undefined);
    }
    return count;
  });
  assert.deepEqual(sent, [1, 1, 0]);
});

test('a notice calls a rule by its title, and adds the id if two share one', () => {
  const titles = { 'temperature-range': 'Too humid', fridge: 'Too warm', freezer: 'Too warm' };
  const names = ruleNamesOf(Object.entries(titles).map(([id, headline]) => thresholdRule({ id, headline })));
  const titleOf = (id: string, language: 'en' | 'es' = 'en') => {
    const finding: Finding = { code: 'only-simulated', level: 'problem', facts: {}, subject: { type: 'rule', id } };
    return buildHealthNotice([finding], language, '', names).title;
  };
  assert.equal(titleOf('temperature-range'), 'Telltale needs attention: rule "Too humid" cannot fire');
  assert.match(titleOf('temperature-range', 'es'), /la regla "Too humid" no puede activarse$/);
  assert.match(titleOf('freezer'), /rule "Too warm" \(freezer\) cannot fire$/);
  assert.match(titleOf('unreadable'), /rule unreadable cannot fire$/);
});

test("a sentence that starts with a device's id keeps its spelling", () => {
  const facts = { names: ['cellar'], total: 1, metrics: ['level'] };
  const finding: Finding = { code: 'metric-missing', level: 'problem', facts, subject: { type: 'rule', id: 'low' } };
  assert.match(buildHealthNotice([finding], 'en', '').text, /^Rule low cannot fire\. cellar has never sent level/);
});

test('a notice gives a fix once, after all the problems that share it', () => {
  const facts = { names: ['box'], total: 1 };
  const offline = (id: string): Finding => ({
    code: 'devices-offline',
    level: 'problem',
    facts,
    subject: { type: 'rule', id },
  });
  const other: Finding = { code: 'no-channel', level: 'problem', facts: {} };
  const { text } = buildHealthNotice([offline('heater'), other, offline('light')], 'en', '');
  assert.deepEqual(text.match(/Rule \w+|Fix:/g), ['Rule heater', 'Rule light', 'Fix:', 'Fix:']);
});
