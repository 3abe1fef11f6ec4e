import { z } from 'zod';
import { timelineQuerySchema, timelineSchema } from '../alert-timeline.ts';
import {
  acknowledgeAlertSchema,
  addCommentSchema,
  alertCauseSchema,
  alertDetailsSchema,
  alertSchema,
  alertsQuerySchema,
  alertsSchema,
  cancelAlertSchema,
  commentSchema,
  dailyAlertCountsQuerySchema,
  dailyAlertCountsSchema,
  waveformsSchema,
} from '../alerts.ts';
import { declareEndpoints } from '../endpoint.ts';
import { idParams } from './params.ts';

const { viewer, operator } = declareEndpoints('Alerts');
const params = idParams;
const changed = { params, reply: alertSchema, versioned: true } as const;

export const alertsApi = {
  list: viewer('GET /v1/alerts', 'List alerts, newest first', {
    query: alertsQuerySchema,
    reply: alertsSchema,
    shared: true,
  }),
  countByDay: viewer('GET /v1/alerts/days', 'Count alerts by day, newest first', {
    query: dailyAlertCountsQuerySchema,
    reply: dailyAlertCountsSchema,
  }),
  getTimeline: viewer('GET /v1/alerts/timeline', 'Get the incidents of a period, by device', {
    query: timelineQuerySchema,
    reply: timelineSchema,
    shared: true,
  }),
  get: viewer('GET /v1/alerts/:id', 'Get an alert with its history, station evidence and comments', {
    params,
    reply: alertDetailsSchema,
    versioned: true,
  }),
  getWaveforms: viewer(
    'GET /v1/alerts/:id/waveforms',
    'Get the waveforms of an alert; they are retained as long as the alert',
    { params, reply: waveformsSchema },
  ),
  getCap: viewer('GET /v1/alerts/:id/cap', 'Get the latest version of an alert as a CAP 1.2 message', {
    params,
    reply: z.string(),
    type: 'application/cap+xml',
  }),
  acknowledge: operator(
    'PUT /v1/alerts/:id/acknowledgement',
    'Acknowledge an alert, or the newest crossing of its recurrence; subscribers see who acknowledged it',
    { ...changed, body: acknowledgeAlertSchema },
  ),
  unacknowledge: operator(
    'DELETE /v1/alerts/:id/acknowledgement',
    'Withdraw your acknowledgement of an alert',
    changed,
  ),
  comment: operator('POST /v1/alerts/:id/comments', 'Add an internal comment to an alert', {
    params,
    body: addCommentSchema,
    reply: commentSchema,
    status: 201,
  }),
  setCause: operator(
    'PUT /v1/alerts/:id/cause',
    'Record the cause of an alert, such as "lorry", also after it has ended',
    { ...changed, body: alertCauseSchema },
  ),
  cancel: operator('POST /v1/alerts/:id/cancellation', 'Cancel a false alert; subscribers see the reason', {
    ...changed,
    body: cancelAlertSchema,
  }),
};
