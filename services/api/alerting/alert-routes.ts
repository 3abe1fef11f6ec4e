import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { outagesApi } from '../../../contracts/api/endpoints/outages.ts';
import type { Actor } from '../../../control/actor.ts';
import { loadAlertCapXml, type CapSender } from '../../../control/alerting/alerts/alert-cap.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { findAlert } from '../../../control/alerting/alerts/find-alert.ts';
import { countAlertsByDay, listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { acknowledgeAlert, cancelAlert, unacknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { setAlertCause } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { loadWaveforms } from '../../../control/alerting/alerts/station-evidence.ts';
import { acknowledgeOutage, unacknowledgeOutage } from '../../../control/alerting/outages/acknowledge-outage.ts';
import { findOutage, listOutages } from '../../../control/alerting/outages/list-outages.ts';
import { loadTimeline } from '../../../control/alerting/timeline/load-timeline.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen } from '../http/outcomes.ts';

/** @param sender sender fields of CAP messages */
export function addAlertRoutes(operations: OperationRouter, stores: Stores, sender: CapSender): void {
  /** Responds with the alert as it is after the operator's transition. */
  const alertAfter = (actor: Actor, done: Promise<Outcome<Transition>>) =>
    andThen(done, ({ alert_id: id }) => findAlert(stores, actor, id));

  operations.bind(alertsApi, {
    list: ({ actor, query }) => listAlerts(stores, actor, query),
    countByDay: ({ actor, query }) => countAlertsByDay(stores, actor, query),
    getTimeline: ({ actor, query }) => loadTimeline(stores, actor, query),
    get: ({ actor, params }) => findAlert(stores, actor, params.id),
    getWaveforms: ({ actor, params }) => loadWaveforms(stores, actor, params.id),
    getCap: ({ actor, params }) => loadAlertCapXml(stores, actor, params.id, sender),
    acknowledge: ({ actor, params, body, expectedVersion }) =>
      alertAfter(actor, acknowledgeAlert(stores, actor, params.id, body, expectedVersion)),
    unacknowledge: ({ actor, params, expectedVersion }) =>
      alertAfter(actor, unacknowledgeAlert(stores, actor, params.id, expectedVersion)),
    comment: ({ actor, params, body }) => addComment(stores, actor, params.id, body),
    setCause: ({ actor, params: { id }, body }) =>
      andThen(setAlertCause(stores, actor, id, body.text), () => findAlert(stores, actor, id)),
    cancel: ({ actor, params, body, expectedVersion }) =>
      alertAfter(actor, cancelAlert(stores, actor, params.id, { note: body.reason }, expectedVersion)),
  });
  operations.bind(outagesApi, {
    list: ({ actor, query }) => listOutages(stores, actor, query),
    get: ({ actor, params }) => findOutage(stores, actor, params.id),
    acknowledge: ({ actor, params, body }) => acknowledgeOutage(stores, actor, params.id, body),
    unacknowledge: ({ actor, params }) => unacknowledgeOutage(stores, actor, params.id),
  });
}
