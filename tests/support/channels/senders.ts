import assert from 'node:assert/strict';
import { createECDH } from 'node:crypto';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import {
  fromChannelColumns,
  toChannelColumns,
  type ChannelConfiguration,
} from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import type { SendFailure, Sent } from '../../../platform/sending/sent.ts';
import { createChannelSenders, type SenderOptions } from '../../../services/notifier/channels/open-senders.ts';
import { loadNotifierConfig } from '../../../services/notifier/config.ts';
import type { AlertMessageContent } from '../../../services/notifier/messages/alert-content.ts';
import type { AppMessage } from '../../../services/notifier/messages/earthquake/details.ts';
import { exerciseDisclaimer } from '../../../services/notifier/messages/notice.ts';
import { MemoryTopicLedger } from './fcm.ts';
import { seededUuid } from '../seeded.ts';

export const ALERT_ID = 'daf9823d-0319-8a07-99e7-7676e891eaf2';

/** The notifier's senders without any store. Every host name of an HTTP request resolves to loopback. */
export function openTestSenders(
  settings: Readonly<Record<string, string>> = {},
  publicUrl = 'https://alerts.example.org',
  more: Partial<SenderOptions> = {},
) {
  const resources = new ResourceStack(createLogger('notifier', 'silent'));
  const config = loadNotifierConfig({
    REDIS_URL: 'redis://unused.invalid',
    DATABASE_URL: 'postgres://unused.invalid/unused',
    TELLTALE_API_KEY_RING: KeyRing.createKey('test'),
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    ...settings,
  });
  const resolve = () => Promise.resolve([{ address: '127.0.0.1', family: 4 }]);
  const topicLedger = new MemoryTopicLedger();
  const senders = createChannelSenders({
    config,
    resources,
    publicUrl,
    topicLedger,
    onPushTargetGone: () => undefined,
    resolve,
    ...more,
  });
  return { ...senders, topicLedger, [Symbol.asyncDispose]: () => resources.close() };
}

/** A channel as the notifier loads it, from the body of `POST /v1/channels`. */
export function channelOf(input: object): StoredChannel {
  const { id: _id, name, ...fields } = newChannelSchema.parse({ name: 'Channel', ...input });
  const vapid = createECDH('prime256v1');
  vapid.setPrivateKey(Buffer.alloc(32, 7));
  const generated = {
    ...(fields.kind === 'webhook' && { secrets: [{ secret: 'whsec_c2VjcmV0', until_ms: null }] }),
    ...(fields.kind === 'push' && {
      public_key: vapid.getPublicKey('base64url'),
      private_key: vapid.getPrivateKey('base64url'),
    }),
  };
  const configuration = fromChannelColumns(toChannelColumns({ ...fields, ...generated } as ChannelConfiguration));
  const health = { disabled: false, needs_review: false, owner: null, failing_since: null, failure: null };
  return { id: seededUuid(), name, version: 1, zones: null, ...health, configuration };
}

/** A minimal fixture: channel senders read only the rendered texts and a few fields of the alert. */
export function contentOf(alert: Partial<Alert> = {}, content: Partial<AlertMessageContent> = {}): AlertMessageContent {
  const at = '2026-11-21T09:11:14.000Z';
  const fields = { id: ALERT_ID, version: 7, state: 'active', status: 'Actual', severity: 'Extreme', ...alert };
  const empty = { device: null, position: null, near: null, acknowledged: null, cause: null, agreement: null };
  const full = {
    headline: 'Earthquake',
    rule: { id: 'quake', kind: 'quorum', version: 1 },
    zones: [],
    began_at: at,
    raised_at: at,
    updated_at: at,
    ended_at: null,
    strongest: null,
    wave: null,
    ...empty,
    ...fields,
  } as Alert;
  const isActive = full.state === 'active';
  return {
    alert: full,
    exerciseNote: exerciseDisclaimer(full.status, 'en'),
    kind: 'raised',
    reason: 'raised',
    title: 'Earthquake',
    text: 'Drop, cover and hold on.',
    urgency: isActive ? 'emergency' : 'quiet',
    severity: 'Extreme',
    outcome: undefined,
    remark: undefined,
    timeline: undefined,
    evidenceText: content.text,
    instruction: undefined,
    began: '09:11:14 UTC',
    url: `https://alerts.example.org/alerts/${full.id}`,
    canAcknowledge: isActive,
    ...content,
  };
}

export const messageOf = (fields: Partial<AppMessage> = {}): AppMessage => ({
  id: seededUuid(),
  purpose: 'alert',
  dueMs: 0,
  language: 'en',
  timeZone: 'UTC',
  routeName: null,
  email: null,
  pushTargets: [],
  contents: [contentOf()],
  ...fields,
});

export function failureOf(sent: Sent | undefined): SendFailure {
  assert.ok(sent !== undefined && !sent.ok, 'expected a failure');
  return sent;
}
