/** Composes messages as for an ntfy channel with a route for all of the caller's alerts, and sends nothing. */
import type { Pool } from 'pg';
import type { ChannelPreview, PreviewMessage } from '../../../contracts/api/channel-preview.ts';
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { PreviewRequest } from '../../../contracts/redis/preview-request.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import {
  applyAlertChange,
  isFoundLate,
  type AlertChange,
  type TrackedAlert,
} from '../../../core/notifications/tracked-alert.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import { ntfyPreset } from '../channels/presets/ntfy.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { buildTestNotice } from '../outbox/send-outbox-message.ts';
import type { SendJobDelivery } from '../send-job.ts';
import { MessageComposer, type MessageComposerContext } from '../send/message-composer.ts';
import { loadAlertChanges } from './load-alert-changes.ts';

export interface PreviewContext extends MessageComposerContext {
  readonly database: Pool;
}

const ID = 'preview';
const TOPIC_URL = 'https://ntfy.invalid/preview';
const PHONE: StoredChannel = {
  id: ID,
  name: ID,
  version: 1,
  zones: null,
  disabled: false,
  needs_review: false,
  owner: null,
  failing_since: null,
  failure: null,
  configuration: { kind: 'webhook', preset: 'ntfy', url: TOPIC_URL, token: null, secrets: [] },
};

export async function composePreview(context: PreviewContext, request: PreviewRequest): Promise<ChannelPreview> {
  const histories = await Promise.all(request.alerts.map((id) => loadAlertChanges(context.database, id)));
  const alerts = histories.flatMap((changes) => trackUntilLatestNews(changes) ?? []);
  await context.registry.refresh();
  if (alerts.length === 0) return { messages: [previewTest(context, request)] };
  const withPhone = { ...context, directory: withPreviewRoute(context.directory, request) };
  const messages = await Promise.all(alerts.map((alert) => previewAlert(withPhone, alert, request.zones)));
  return { messages: messages.sort((a, b) => b.at.localeCompare(a.at)) };
}

const track = (changes: readonly AlertChange[]) =>
  changes.reduce<TrackedAlert | undefined>(applyAlertChange, undefined);

/** The alert as it was when it ended or, if it is active, when it reached its highest severity. */
function trackUntilLatestNews(changes: readonly AlertChange[]): TrackedAlert | undefined {
  const alert = track(changes);
  return alert?.end === null ? track(changes.filter(({ version }) => version <= alert.peak.version)) : alert;
}

function reasonOf(alert: TrackedAlert): NotificationReason {
  const { kind } = alert.latest;
  if (kind === 'cleared') return isFoundLate(alert) ? 'missed' : 'resolved';
  return kind === 'updated' ? 'worsened' : kind;
}

/** A view of the directory in which the preview's channel and route are the only ones. */
function withPreviewRoute(
  directory: RoutingDirectory,
  { language, time_zone, zones }: PreviewRequest,
): RoutingDirectory {
  const route = notificationRouteSchema.parse({ channels: [ID], language, time_zone, acknowledge_by_link: true });
  const stored: StoredRoute = {
    id: ID,
    route: { ...route, all_clear: true },
    reach: zones,
    disabled: false,
    version: 1,
  };
  const own = { channels: new Map([[ID, PHONE]]), routes: new Map([[ID, stored]]) };
  return Object.assign(Object.create(directory) as RoutingDirectory, own);
}

async function previewAlert(
  context: MessageComposerContext,
  alert: TrackedAlert,
  reach: PreviewRequest['zones'],
): Promise<PreviewMessage> {
  const { version, kind, decidedMs } = alert.latest;
  const delivery: SendJobDelivery = {
    id: ID,
    channel: ID,
    route: ID,
    recipient: FIXED_RECIPIENT_KEY,
    // A reminder is late only after its own due time, so the message of an old alert does not apologise for a delay.
    purpose: 'reminder',
    dueMs: Date.now(),
    items: [{ alert: alert.id, version, kind, reason: reasonOf(alert), reach }],
  };
  const job = { id: ID, term: ID, directory: ID, alerts: { [alert.id]: alert }, messages: [delivery] };
  const message = (await MessageComposer.open(context, job)).compose(delivery, PHONE);
  return {
    ...showOnPhone({ ...message, purpose: 'alert' }),
    at: new Date(decidedMs).toISOString(),
    severity: alert.peak.severity,
    is_over: alert.end !== null,
  };
}

function previewTest({ registry: { settings } }: PreviewContext, request: PreviewRequest): PreviewMessage {
  const { language = settings.language } = request;
  const nowMs = Date.now();
  const shown = showOnPhone({
    id: ID,
    purpose: 'test',
    dueMs: nowMs,
    language,
    timeZone: settings.time_zone,
    routeName: null,
    email: null,
    pushTargets: [],
    contents: [],
    notice: buildTestNotice(language),
  });
  return { ...shown, at: new Date(nowMs).toISOString(), severity: null, is_over: false };
}

interface NtfyBody {
  readonly title: string;
  readonly message: string;
  readonly actions?: readonly { readonly action: string }[];
}

/** Reads the body that ntfy would get. The button's link is a credential, and stays here. */
function showOnPhone(message: OutgoingMessage): Pick<PreviewMessage, 'title' | 'text' | 'can_acknowledge'> {
  const { title, message: text, actions = [] } = JSON.parse(ntfyPreset.write(message, new URL(TOPIC_URL))) as NtfyBody;
  return { title, text, can_acknowledge: actions.some(({ action }) => action === 'http') };
}
