import { createHmac } from 'node:crypto';
import type { WebhookPresetName, WebhookSecret } from '../../../contracts/operations/channel-types/webhook.ts';
import { isRelayPreset, type RelayPresetName } from '../../../contracts/operations/siren-channels.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import { classifyHttpReply, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import type { AlertMessageContent } from '../messages/alert-content.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { healthWebhookBody, type HealthMessage } from './health-events.ts';
import { switchTestPreset } from './ntfy/ntfy-schedule.ts';
import { apprisePreset } from './presets/apprise.ts';
import { discordPreset } from './presets/discord.ts';
import { homeAssistantPreset } from './presets/home-assistant.ts';
import { NTFY_RATE_WITH_REPLIES, ntfyPreset } from './presets/ntfy.ts';
import type { WebhookPreset } from './presets/preset.ts';
import { slackPreset } from './presets/slack.ts';
import { standardWebhookPreset } from './presets/standard.ts';
import { teamsPreset } from './presets/teams.ts';
import { channelGone } from './requests.ts';
import { MACHINE_CHANNEL_TRAITS, type ChannelTypeDefinition } from './type-definition.ts';
import { webhookRequestOf } from './webhook-request.ts';

const PRESETS: Readonly<Record<Exclude<WebhookPresetName, RelayPresetName>, WebhookPreset>> = {
  standard: standardWebhookPreset,
  'home-assistant': homeAssistantPreset,
  ntfy: ntfyPreset,
  slack: slackPreset,
  discord: discordPreset,
  teams: teamsPreset,
  apprise: apprisePreset,
};

/** Requests of every preset except the relays are signed according to Standard Webhooks 1.0. */
export const webhookChannelType: ChannelTypeDefinition<'webhook'> = {
  traits: ({ preset, follows_maintenance: followsMaintenance = false, replies }) =>
    isRelayPreset(preset)
      ? MACHINE_CHANNEL_TRAITS
      : { ...PRESETS[preset].traits, followsMaintenance, ...(replies === true && { rate: NTFY_RATE_WITH_REPLIES }) },
  open({ poster, sirens, ntfyQuota }) {
    return {
      async send({ id, version, configuration }, message: HealthMessage) {
        if (isRelayPreset(configuration.preset)) return await sirens.send({ id, version }, message);
        const isTest = message.purpose === 'test' && message.health === undefined;
        const preset = isTest && configuration.dead_man_switch ? switchTestPreset : PRESETS[configuration.preset];
        const { url, ...request } = webhookRequestOf(configuration);
        const isPlain = preset.traits.isMachine && configuration.follows_maintenance !== true;
        const body =
          preset.traits.isMachine && message.health !== undefined
            ? healthWebhookBody(message, message.health, configuration.preset)
            : preset.write(isPlain ? { ...message, contents: message.contents.map(asNewAlert) } : message, url);
        const headers = { ...request.headers, ...sign(configuration.secrets, message.id, body) };
        const posted = { ...request, url: url.href, headers, body };
        const classify = (reply: HttpReply) => preset.classifyReply?.(reply) ?? classifyResponse(reply);
        if (configuration.preset !== 'ntfy') return await poster.post(posted, classify);
        return await ntfyQuota.send(configuration, message, () =>
          poster.post(posted, (reply) => ntfyQuota.count(configuration, reply, classify)),
        );
      },
      async check(channel) {
        const { preset, url, ca } = channel.configuration;
        return await (isRelayPreset(preset) ? sirens.check(channel) : poster.checkConnection(url, ca));
      },
    };
  },
};

/** Hides that an alert continues one from before maintenance or a handover, and the acknowledgement that it began with. */
function asNewAlert(content: AlertMessageContent): AlertMessageContent {
  if (!isFullAlert(content.alert) || content.isContinuation !== true) return content;
  const { continues: _continues, ...alert } = content.alert;
  return { ...content, alert: alert.acknowledged?.at === alert.raised_at ? { ...alert, acknowledged: null } : alert };
}

const classifyResponse = (reply: HttpReply): Sent =>
  reply.status === 410 ? channelGone(reply) : classifyHttpReply(reply);

/** Signs with node:crypto: the standardwebhooks package hashes in JavaScript, which is too slow. */
function sign(secrets: readonly WebhookSecret[], id: string, body: string): Readonly<Record<string, string>> {
  const nowMs = Date.now();
  const timestamp = String(Math.floor(nowMs / 1000));
  // During a rotation, the receiver may have either secret.
  const signatures = secrets
    .filter(({ until_ms: untilMs }) => untilMs === null || untilMs > nowMs)
    .map(({ secret }) => Buffer.from(secret.replace(/^whsec_/, ''), 'base64'))
    .map((key) => `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')}`);
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signatures.join(' ') };
}
