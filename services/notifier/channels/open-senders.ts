import { CHANNEL_TYPES, type ChannelType } from '../../../contracts/operations/channels.ts';
import { channelUrlOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { OutboundProxy } from '../../../platform/sending/outbound-proxy.ts';
import type { AllowedAddresses } from '../../../platform/sending/web/allowed-addresses.ts';
import { HostAddresses, type HostResolver } from '../../../platform/sending/web/host-addresses.ts';
import { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import type { NotifierConfig } from '../config.ts';
import { MqttOutput } from '../sirens/mqtt-output.ts';
import { RelayClient } from '../sirens/relay-client.ts';
import { RelayOutput } from '../sirens/relay-output.ts';
import { ShellyRelay } from '../sirens/shelly-relay.ts';
import type { SirenTallies } from '../sirens/siren-log.ts';
import { Sirens } from '../sirens/sirens.ts';
import { TasmotaRelay } from '../sirens/tasmota-relay.ts';
import { channelTypeDefinitionOf, type ChannelContext, type ChannelSender } from './channel-type.ts';
import { NtfyQuota } from './ntfy/ntfy-quota.ts';
import { createNtfySchedule } from './ntfy/ntfy-schedule.ts';
import type { ChannelTypeSender } from './type-definition.ts';

export interface SenderOptions {
  readonly config: NotifierConfig;
  readonly resources: ResourceStack;
  readonly publicUrl: string;
  readonly topicLedger: ChannelContext['topicLedger'];
  /** Unlimited by default. */
  readonly alertAllowance?: ChannelContext['alertAllowance'];
  /** Unlimited by default. */
  readonly limitCall?: ChannelContext['limitCall'];
  readonly tallies?: SirenTallies;
  /** Called when a push service reports that a subscription has expired. */
  readonly onPushTargetGone: (id: string) => void;
  /** Replaces DNS for HTTP requests. */
  readonly resolve?: HostResolver;
  readonly allowedAddresses?: AllowedAddresses;
}

function hostOf({ disabled, configuration }: StoredChannel): string[] {
  const url = channelUrlOf(configuration);
  return !disabled && url && URL.canParse(url) ? [new URL(url).hostname] : [];
}

export function createChannelSenders({
  config,
  resources,
  publicUrl,
  topicLedger,
  alertAllowance = () => Promise.resolve(0),
  limitCall = (_number, place) => place(),
  tallies,
  onPushTargetGone,
  resolve,
  allowedAddresses,
}: SenderOptions): Required<ChannelSender> & {
  readonly sirens: Sirens;
  readonly poster: SsrfSafeHttpClient;
  readonly ntfyQuota: NtfyQuota;
  readonly ntfySchedule: ReturnType<typeof createNtfySchedule>;
  readonly isPrivate: (url: string) => Promise<boolean>;
  readonly reportSender: ChannelTypeSender<'email'>;
  /** Keeps the channels' addresses known, in case the name server fails together with the power. */
  readonly lookUp: (channels: Iterable<StoredChannel>) => Promise<void>;
} {
  const proxyAt = (url: string | undefined) =>
    url === undefined ? undefined : new OutboundProxy(url, config.TELLTALE_NOTIFIER_NO_PROXY);
  const addresses = new HostAddresses(resolve);
  const guard = new SsrfGuard(config.TELLTALE_NOTIFIER_ALLOWED_NETWORKS, addresses.resolve, allowedAddresses);
  const poster = new SsrfSafeHttpClient(guard, proxyAt(config.TELLTALE_NOTIFIER_HTTP_PROXY));
  resources.defer('receivers', () => poster.close());
  const sirens = new Sirens(({ id, version, configuration }) => {
    if (configuration.kind === 'mqtt') return new MqttOutput({ id, version, configuration }, guard);
    if (configuration.kind !== 'webhook') throw new Error(`the channel ${id} is not a siren`);
    const client = new RelayClient(poster, configuration);
    return new RelayOutput(configuration.preset === 'tasmota' ? new TasmotaRelay(client) : new ShellyRelay(client));
  }, tallies);
  resources.defer('sirens', () => sirens.release());
  const context = {
    poster,
    sirens,
    ntfyQuota: new NtfyQuota(poster),
    topicLedger,
    alertAllowance,
    limitCall,
    smtpProxy: proxyAt(config.TELLTALE_NOTIFIER_SMTP_PROXY),
    publicUrl,
    onPushTargetGone,
  };
  const senders = Object.fromEntries(
    CHANNEL_TYPES.map((kind) => [kind, channelTypeDefinitionOf(kind).open(context)]),
  ) as Readonly<Record<ChannelType, ChannelTypeSender<ChannelType>>>;
  // Has its own connections, so that an alert never waits behind a report.
  const reportSender = channelTypeDefinitionOf('email').open(context);
  resources.defer('senders', () => {
    for (const sender of [...Object.values(senders), reportSender]) sender.close?.();
  });
  return {
    sirens,
    poster,
    ntfyQuota: context.ntfyQuota,
    ntfySchedule: createNtfySchedule(poster, context.ntfyQuota),
    isPrivate: async (url) => {
      const found = await addresses.resolve(new URL(url).hostname.replace(/^\[|\]$/g, '')).catch(() => []);
      return found.some(({ address }) => !new SsrfGuard([]).isAllowed(address));
    },
    reportSender,
    lookUp: (channels) => addresses.keepFresh([...channels].flatMap(hostOf)),
    send: async (channel, message) => await senders[channel.configuration.kind].send(channel, message),
    check: async (channel) => await senders[channel.configuration.kind].check?.(channel),
  };
}
