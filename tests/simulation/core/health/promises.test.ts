/** Whatever health promises about a generated installation must come true when its events happen. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StoredRoute } from '../../../../control/notifications/routes/stored-route.ts';
import type { HealthReport } from '../../../../control/system/health/report.ts';
import type { RuleHealth } from '../../../../core/health/assess.ts';
import { isDeviceInRuleScope } from '../../../../core/detection/engine/rule-index.ts';
import { withExceptions } from '../../../../core/detection/rules/exceptions.ts';
import { isScheduleOpen } from '../../../../core/detection/rules/active-hours.ts';
import type { FindingCode } from '../../../../core/health/finding.ts';
import { isSeverityAtLeast } from '../../../../core/notifications/route-match.ts';
import { generateInstallation } from '../../../support/health/generate-installation.ts';
import { NOW_MS, zonesAt, type Installation } from '../../../support/health/installation.ts';
import { SimulatedFleet } from '../../../support/health/simulated-fleet.ts';
import { reportHealth } from '../../../support/health/simulated-health.ts';
import { notify, type NotifiedAlert } from '../../../support/health/simulated-notifier.ts';
import { sweep } from '../../../support/sweeps.ts';

const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 1);
const RUNS = sweep({ sample: 50, whole: 150 });

interface Outcome {
  readonly installation: Installation;
  readonly report: HealthReport;
  readonly alerts: readonly NotifiedAlert[];
}

const has = ({ findings }: HealthReport, code: FindingCode): boolean => findings.some((each) => each.code === code);

const isPromised = ({ canFire, notifies }: RuleHealth): boolean => canFire === 'yes' && notifies === 'yes';

/** Only an alert below Moderate may wait for a daily summary. */
const isNotified = ({ alert, delivered }: NotifiedAlert): boolean =>
  delivered.some(({ purpose }) => purpose !== 'summary' || !isSeverityAtLeast(alert.latest.severity, 'Moderate'));

/** A rule with "yes" twice notifies somebody. Without a finding, it does so for each of its real devices. */
function* checkRule({ rule, findings }: RuleHealth, { installation, report, alerts }: Outcome) {
  const notified = alerts.filter(
    (each) => each.alert.rule === rule.id && each.alert.latest.status === rule.status && isNotified(each),
  );
  if (notified.length === 0) yield `rule ${rule.id} notifies nobody`;
  if (rule.kind === 'quorum' || findings.length > 0 || has(report, 'zone-offline')) return;
  for (const { id, tags, position, status, quantities, habit } of installation.devices) {
    const isReal = status === 'Actual' && habit !== 'disabled' && quantities.some((each) => each === rule.id);
    if (!isReal || !isDeviceInRuleScope(withExceptions([rule])[0]!, { device: id, tags, zones: zonesAt(position) }))
      continue;
    if (!notified.some(({ alert }) => alert.subject === id)) yield `rule ${rule.id} notifies nobody about ${id}`;
  }
}

/** A route without a finding escalates each real alert that it gets, and gets one if it names rules that are in order. */
function* checkRoute({ id, route }: StoredRoute, { installation, report, alerts }: Outcome) {
  if (report.findings.some(({ subject }) => subject?.id === id) || has(report, 'channel-failing')) return;
  const own = alerts
    .filter(({ alert }) => alert.latest.status === 'Actual')
    .map(({ delivered }) => delivered.filter((each) => each.route === id))
    .filter((delivered) => delivered.length > 0);
  if (
    route.escalation.length > 0 &&
    !own.every((delivered) => delivered.some(({ purpose }) => purpose === 'escalation'))
  )
    yield `route ${id} escalates to nobody`;
  const named = installation.rules.filter((rule) => rule.enabled && route.rules?.includes(rule.id));
  const isInOrder =
    !has(report, 'zone-offline') &&
    named.every((rule) => !report.findings.some(({ subject }) => subject?.id === rule.id));
  const isOpen = route.schedule === undefined || isScheduleOpen(route.schedule, NOW_MS);
  if (named.length > 0 && isInOrder && isOpen && route.status.join() === 'Actual' && own.length === 0)
    yield `route ${id} notifies nobody`;
}

const findBrokenPromises = (outcome: Outcome): string[] => [
  ...outcome.report.rules.filter(isPromised).flatMap((rule) => [...checkRule(rule, outcome)]),
  ...outcome.installation.routes
    .filter(({ disabled }) => !disabled)
    .flatMap((route) => [...checkRoute(route, outcome)]),
];

test('when health says that somebody would be notified, somebody is', async () => {
  const tested: HealthReport[] = [];
  for (let run = 0; run < RUNS; run += 1) {
    const installation = generateInstallation(SEED, run);
    const fleet = new SimulatedFleet(installation);
    const report = await reportHealth(installation, fleet.states);
    if (!report.rules.some(isPromised)) continue;
    const broken = findBrokenPromises({ installation, report, alerts: notify(installation, fleet.causeEvents()) });
    if (broken.length > 0)
      assert.fail(`seed ${SEED}, run ${run}: ${broken.join('; ')}\n${JSON.stringify(installation)}`);
    tested.push(report);
  }
  // Health could keep its promises by making none.
  const green = tested.filter(({ status }) => status === 'ok').length;
  assert.ok(
    tested.length >= RUNS / 3 && green >= RUNS / 10,
    `${tested.length} have a working rule, ${green} are green`,
  );
  const kinds = new Set(tested.flatMap(({ rules }) => rules.filter(isPromised).map(({ rule }) => rule.kind)));
  assert.deepEqual([...kinds].sort(), ['absence', 'deviation', 'geofence', 'quorum', 'rate', 'threshold']);
});
