import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { addCommentSchema, alertCauseSchema } from '../../../contracts/api/alerts.ts';
import { alertNoteSchema } from '../../../contracts/operations/alerts.ts';
import * as control from '../../../control/alerting/alerts/operate-alerts.ts';
import type { Actor } from '../../../control/actor.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { setAlertCause as explain } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { parseInput, type Outcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import { offlineHeadlineOf } from '../../../core/detection/rules/limit-headline.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { readDevices } from '../../../platform/redis/read-projection.ts';
import { localOperator } from '../../operator.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl, resolveStoreUrls } from '../../stores/find-stores.ts';
import { withRedis, withDatabaseAndRequiredRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { describeAlertSubject } from './describe-alert-subject.ts';

const NAME = /^[A-Za-z0-9][A-Za-z0-9@_.-]{0,63}$/;

export interface ActionOptions extends OutputOptions {
  readonly by: string;
  readonly note?: string;
}

export async function acknowledgeAlert(alertId: string, options: ActionOptions): Promise<void> {
  const alert = await changeAlert(control.acknowledgeAlert, alertId, options);
  const scope = alert.incident_acknowledged ? `: all ${alert.crossing} crossings, and those that follow` : '';
  printConfirmation(options, alert, `${options.by} acknowledged ${alertId}${scope}`);
}

export async function cancelAlert(alertId: string, options: ActionOptions): Promise<void> {
  const alert = await changeAlert(control.cancelAlert, alertId, options);
  printConfirmation(options, alert, `${alertId} is cancelled`);
}

export async function releaseAlert(alertId: string, options: ActionOptions): Promise<void> {
  const release: typeof control.cancelAlert = (stores, actor, id) => control.unacknowledgeAlert(stores, actor, id);
  const alert = await changeAlert(release, alertId, options);
  printConfirmation(options, alert, `${options.by} removed the acknowledgement of ${alertId}`);
}

export async function commentAlert(alertId: string, text: string, options: ActionOptions): Promise<void> {
  const input = unwrapOutcome(parseInput(addCommentSchema, { text }), { text: 'the text' });
  const comment = await withDatabaseAndRedis((stores) => addComment(stores, operatorOf(options), alertId, input));
  printConfirmation(options, comment, `${options.by} commented on ${alertId}`);
}

export async function recordAlertCause(alertId: string, text: string, options: ActionOptions): Promise<void> {
  const input = unwrapOutcome(parseInput(alertCauseSchema, { text: text === '' ? null : text }), { text: 'the text' });
  await withDatabaseAndRedis((stores) => explain(stores, operatorOf(options), alertId, input.text));
  const line = input.text === null ? `removed the cause of ${alertId}` : `cause of ${alertId}: ${input.text}`;
  printConfirmation(options, { alert_id: alertId, cause: input.text }, line);
}

export async function printAlerts(options: OutputOptions): Promise<void> {
  const { active, devices } = await withRedis(await requireRedisUrl(), async (redis) => {
    const alerts = await control.listActiveAlerts({ redis }, localOperator());
    const ids = alerts.filter(({ rule_kind: kind }) => kind !== 'quorum').map(({ subject }) => subject);
    return { active: alerts, devices: await readDevices(redis, ids) };
  });
  const lines = active.map((alert) => {
    const { alert_id: id, severity, status, headline, rule_kind: kind, evidence, acknowledged_by: by } = alert;
    const size = kind === 'quorum' ? `  ${describeEvidence(evidence, kind).join(', ')}` : '';
    const who = by === undefined ? '' : `, acknowledged by ${by}`;
    const device = devices.get(alert.subject);
    const site = device?.site_id === undefined ? '' : `  site: ${device.site}`;
    const stale = evidence.offline_since_us === undefined ? evidence.silent_metrics?.[0]?.metric : undefined;
    const title = offlineHeadlineOf(headline, stale ?? '') ?? headline;
    return `${id}  ${severity} (${status})  ${title}: ${describeAlertSubject(alert)}${size}${who}${site}`;
  });
  printResult(options, { alerts: active }, lines.length === 0 ? ['no active alerts'] : lines);
}

async function changeAlert(
  change: typeof control.cancelAlert,
  alertId: string,
  { by, note }: ActionOptions,
): Promise<Transition> {
  const actor = operatorOf({ by });
  const input = unwrapOutcome(parseInput(alertNoteSchema, { note }));
  let outcome = await withRedis(await requireRedisUrl(), (redis) => change({ redis }, actor, alertId, input));
  // An active alert needs only Redis. One that has ended may belong to a recurrence, which the database knows.
  const mayHaveEnded = !outcome.ok && ['not-found', 'alert-over'].includes(outcome.error.code);
  if (mayHaveEnded && (await resolveStoreUrls()).databaseUrl !== undefined)
    outcome = await withDatabaseAndRequiredRedis((stores) => change(stores, actor, alertId, input));
  if (!outcome.ok && outcome.error.code === 'not-found') {
    throw new CommandFailure(`${outcome.error.detail}: see "telltale alerts list"`, { code: 'not-found' });
  }
  return unwrapOutcome(outcome);
}

export function operatorOf({ by }: Pick<ActionOptions, 'by'>): Actor {
  if (!NAME.test(by)) throw new UsageFailure('--by must be a name without spaces, such as ana or ana@example.org');
  return localOperator(by);
}

export async function withDatabaseAndRedis<T>(use: (stores: Stores) => Promise<Outcome<T>>): Promise<T> {
  return unwrapOutcome(await withDatabaseAndRequiredRedis(use));
}
