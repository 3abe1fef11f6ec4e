import { addCommentSchema, alertCauseSchema } from '../../../contracts/api/alerts.ts';
import { alertNoteSchema } from '../../../contracts/operations/alerts.ts';
import * as control from '../../../control/alerting/alerts/operate-alerts.ts';
import type { Actor } from '../../../control/actor.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { setAlertCause as explain } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { parseInput, type Outcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { findRedis } from '../../stores/find-stores.ts';
import { withRedis, withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { describeSubject } from './describe-subject.ts';

const NAME = /^[A-Za-z0-9][A-Za-z0-9@_.-]{0,63}$/;

interface ActionOptions extends OutputOptions {
  readonly by: string;
  readonly note?: string;
}

export async function acknowledgeAlert(alertId: string, options: ActionOptions): Promise<void> {
  const alert = await act(control.acknowledgeAlert, alertId, options);
  tellDone(options, alert, `${options.by} acknowledged ${alertId}`);
}

export async function cancelAlert(alertId: string, options: ActionOptions): Promise<void> {
  const alert = await act(control.cancelAlert, alertId, options);
  tellDone(options, alert, `${alertId} is cancelled`);
}

export async function releaseAlert(alertId: string, options: ActionOptions): Promise<void> {
  const release: typeof control.cancelAlert = (stores, actor, id) => control.unacknowledgeAlert(stores, actor, id);
  const alert = await act(release, alertId, options);
  tellDone(options, alert, `${options.by} removed the acknowledgement of ${alertId}`);
}

export async function commentAlert(alertId: string, text: string, options: ActionOptions): Promise<void> {
  const said = takeOutcome(parseInput(addCommentSchema, { text }), { text: 'the text' });
  const comment = await withBothStores((stores) => addComment(stores, operatorOf(options), alertId, said));
  tellDone(options, comment, `${options.by} has said it of ${alertId}`);
}

export async function explainAlert(alertId: string, text: string, options: ActionOptions): Promise<void> {
  const said = takeOutcome(parseInput(alertCauseSchema, { text: text === '' ? null : text }), { text: 'the text' });
  await withBothStores((stores) => explain(stores, operatorOf(options), alertId, said.text));
  const line = said.text === null ? `nobody knows what ${alertId} was` : `${alertId} was: ${said.text}`;
  tellDone(options, { alert_id: alertId, cause: said.text }, line);
}

export async function printAlerts(options: OutputOptions): Promise<void> {
  const active = await withRedis(await findRedis(), (redis) => control.listActiveAlerts({ redis }, localOperator()));
  const lines = active.map((alert) => {
    const { alert_id: id, severity, status, headline, rule_kind: kind, evidence, acknowledged_by: by } = alert;
    const size = kind === 'quorum' ? `  ${describeEvidence(evidence, kind).join(', ')}` : '';
    const who = by === undefined ? '' : `, acknowledged by ${by}`;
    return `${id}  ${severity} (${status})  ${headline}: ${describeSubject(alert)}${size}${who}`;
  });
  tellResult(options, { alerts: active }, lines.length === 0 ? ['no alert is active'] : lines);
}

async function act(change: typeof control.cancelAlert, alertId: string, { by, note }: ActionOptions): Promise<object> {
  const actor = operatorOf({ by });
  const said = takeOutcome(parseInput(alertNoteSchema, { note }));
  const outcome = await withRedis(await findRedis(), (redis) => change({ redis }, actor, alertId, said));
  if (!outcome.ok && outcome.error.code === 'not-found') {
    throw new CommandFailure(`${outcome.error.detail}: "telltale alerts list" has them`, { code: 'not-found' });
  }
  return takeOutcome(outcome);
}

function operatorOf({ by }: Pick<ActionOptions, 'by'>): Actor {
  if (!NAME.test(by)) throw new UsageFailure('--by is a name without spaces, such as ana or ana@example.org');
  return localOperator(by);
}

/** Of what is kept in the database, also when the alert is over. */
export async function withBothStores<T>(use: (stores: Stores) => Promise<Outcome<T>>): Promise<T> {
  const redisUrl = await findRedis();
  return await withStores(async ({ database }) =>
    withRedis(redisUrl, async (redis) => takeOutcome(await use({ database, redis }))),
  );
}
