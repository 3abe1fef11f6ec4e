import { z } from 'zod';
import type { ChannelConfigurationOf } from '../../../../control/notifications/channels/configuration.ts';
import { parseJsonWithSchema } from '../../../../core/text/parse-json-with.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { classifyHttpReply, isHttpSuccess, type HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../../platform/sending/web/ssrf-safe-http-client.ts';
import type { SystemNotice } from '../../messages/notice.ts';
import { ntfyPreset } from '../presets/ntfy.ts';
import type { WebhookPreset } from '../presets/preset.ts';
import { webhookRequestOf } from '../webhook-request.ts';
import type { NtfyQuota } from './ntfy-quota.ts';

export type NtfyConfiguration = ChannelConfigurationOf<'webhook'>;

const UNKNOWN_PATH_CODE = 40401;
const eventSchema = z.object({ sequence_id: z.string(), time: z.number() });

function tooOld({ host }: HttpReply): Sent {
  const failure = `${host} is too old for dead_man_switch: update it to ntfy 2.16 or later, or turn that setting off`;
  return sendFailure(failure, 'recipient', { isFinal: true });
}

/** For a channel's test. A server before 2.16 ignores `sequence_id`, and so does not echo it. */
export const switchTestPreset: WebhookPreset = {
  ...ntfyPreset,
  write: (message, url) => JSON.stringify({ ...JSON.parse(ntfyPreset.write(message, url)), sequence_id: message.id }),
  classifyReply: (reply) => (isHttpSuccess(reply) && !('sequence_id' in reply.json) ? tooOld(reply) : undefined),
};

function requestTo(configuration: NtfyConfiguration, path: string, query: Readonly<Record<string, string>> = {}) {
  const { url, ...request } = webhookRequestOf(configuration);
  url.pathname = url.pathname.replace(/\/*$/, `/${path}`);
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  return { ...request, url: url.href };
}

/** Scheduled messages (https://docs.ntfy.sh/publish/#scheduled-delivery). Times are by the server's clock. */
export function createNtfySchedule(poster: SsrfSafeHttpClient, quota: NtfyQuota) {
  return {
    /** Uses no quota. A login that may only publish learns the time, but finds no message. */
    async read(configuration: NtfyConfiguration, idPrefix: string) {
      const reply = await poster.getOrFail(requestTo(configuration, 'json', { poll: '1', sched: '1', since: '1s' }));
      if ('ok' in reply) return reply;
      const nowMs = Date.parse(reply.date ?? '') || Date.now();
      const pending = reply.text
        .split('\n')
        .flatMap((line) => parseJsonWithSchema(eventSchema, line) ?? [])
        .map(({ sequence_id: id, time }) => ({ id, dueMs: time * 1000 }))
        .find(({ id, dueMs }) => id.startsWith(idPrefix) && dueMs > nowMs);
      return { nowMs, pending };
    },
    /** Replaces the message with that id. A server before 2.16 lacks this path, so it schedules nothing. */
    async put(configuration: NtfyConfiguration, id: string, { title, text }: SystemNotice, delayMs: number) {
      const request = requestTo(configuration, id, { title, priority: '4', delay: `${delayMs / 1000}s` });
      const classify = (reply: HttpReply) =>
        (reply.json['code'] === UNKNOWN_PATH_CODE ? tooOld : classifyHttpReply)(reply);
      return await poster.post({ ...request, body: text }, (reply) => quota.count(configuration, reply, classify));
    },
    async cancel(configuration: NtfyConfiguration, id: string) {
      const request = { ...requestTo(configuration, id), method: 'DELETE', body: '' } as const;
      return await poster.post(request, (reply) => quota.count(configuration, reply));
    },
  };
}
