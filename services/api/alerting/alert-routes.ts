import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  acknowledgeAlertSchema,
  addCommentSchema,
  dailyAlertCountsQuerySchema,
  dailyAlertCountsSchema,
  alertDetailsSchema,
  alertSchema,
  alertsQuerySchema,
  alertsSchema,
  cancelAlertSchema,
  commentSchema,
  alertCauseSchema,
  waveformsSchema,
  type Alert,
} from '../../../contracts/api/alerts.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { type CapSender, loadAlertCapXml } from '../../../control/alerting/alerts/alert-cap.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { countAlertsByDay, listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { setAlertCause } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { findAlert } from '../../../control/alerting/alerts/find-alert.ts';
import { acknowledgeAlert, cancelAlert, unacknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { loadWaveforms } from '../../../control/alerting/alerts/station-evidence.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import type { AuthenticatedCaller, OperationRouter } from '../http/operation.ts';
import { readIfMatchVersion, withVersionEtag } from '../http/versions.ts';

const TAG = 'Alerts';
const params = z.object({ id: z.string().max(64) });

/** @param sender sender fields of CAP messages */
export function addAlertRoutes(operations: OperationRouter, stores: Stores, sender: CapSender): void {
  operations.addShared({
    method: 'GET',
    path: '/v1/alerts',
    summary: 'List alerts, newest first',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: alertsQuerySchema,
    reply: alertsSchema,
    handle: async ({ actor }, { query }) => await listAlerts(stores, actor, query),
  });

  operations.add({
    method: 'GET',
    path: '/v1/alerts/days',
    summary: 'Count alerts by day, newest first',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: dailyAlertCountsQuerySchema,
    reply: dailyAlertCountsSchema,
    handle: async ({ actor }, { query }) => await countAlertsByDay(stores, actor, query),
  });

  operations.add({
    method: 'GET',
    path: '/v1/alerts/:id',
    summary: 'Get an alert with its history, station evidence and comments',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params,
    reply: alertDetailsSchema,
    handle: async ({ actor }, { params: { id }, reply }) => withVersionEtag(reply, await findAlert(stores, actor, id)),
  });

  operations.add({
    method: 'GET',
    path: '/v1/alerts/:id/waveforms',
    summary: 'Get the waveforms of an alert; they are retained as long as the alert',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params,
    reply: waveformsSchema,
    handle: async ({ actor }, { params: { id } }) => await loadWaveforms(stores, actor, id),
  });

  operations.add({
    method: 'GET',
    path: '/v1/alerts/:id/cap',
    summary: 'Get the latest version of an alert as a CAP 1.2 message',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params,
    reply: z.string(),
    type: 'application/cap+xml',
    handle: async ({ actor }, { params: { id } }) => await loadAlertCapXml(stores, actor, id, sender),
  });

  /** Responds with the alert as it is after the operator's transition. */
  const respond = async (
    { actor }: AuthenticatedCaller,
    { reply, done }: { readonly reply: FastifyReply; readonly done: Outcome<Transition> },
  ): Promise<Outcome<Alert>> =>
    done.ok ? withVersionEtag(reply, await findAlert(stores, actor, done.value.alert_id)) : done;

  operations.add({
    method: 'PUT',
    path: '/v1/alerts/:id/acknowledgement',
    summary: 'Acknowledge an alert; subscribers see who acknowledged it',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    body: acknowledgeAlertSchema,
    reply: alertSchema,
    handle: async (caller, { params: { id }, body, request, reply }) =>
      await respond(caller, {
        reply,
        done: await acknowledgeAlert(stores, caller.actor, id, body, readIfMatchVersion(request)),
      }),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/alerts/:id/acknowledgement',
    summary: 'Withdraw your acknowledgement of an alert',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    reply: alertSchema,
    handle: async (caller, { params: { id }, request, reply }) =>
      await respond(caller, {
        reply,
        done: await unacknowledgeAlert(stores, caller.actor, id, readIfMatchVersion(request)),
      }),
  });

  operations.add({
    method: 'POST',
    path: '/v1/alerts/:id/comments',
    summary: 'Add an internal comment to an alert',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    body: addCommentSchema,
    reply: commentSchema,
    status: 201,
    handle: async ({ actor }, { params: { id }, body }) => await addComment(stores, actor, id, body),
  });

  operations.add({
    method: 'PUT',
    path: '/v1/alerts/:id/cause',
    summary: 'Record the cause of an alert, such as "lorry", also after it has ended',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    body: alertCauseSchema,
    reply: alertSchema,
    handle: async ({ actor }, { params: { id }, body: { text }, reply }) => {
      const saved = await setAlertCause(stores, actor, id, text);
      return saved.ok ? withVersionEtag(reply, await findAlert(stores, actor, id)) : saved;
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/alerts/:id/cancellation',
    summary: 'Cancel a false alert; subscribers see the reason',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    body: cancelAlertSchema,
    reply: alertSchema,
    handle: async (caller, { params: { id }, body, request, reply }) => {
      const done = await cancelAlert(stores, caller.actor, id, { note: body.reason }, readIfMatchVersion(request));
      return await respond(caller, { reply, done });
    },
  });
}
