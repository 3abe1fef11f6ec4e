import { isRelayPreset } from '../../../contracts/operations/siren-channels.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { decideSirenState } from '../../../core/notifications/siren-state.ts';
import { SmtpSender } from '../../../platform/sending/mail/mail-sender.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import { classifyHttpReply, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import { WebPushClient } from '../../../platform/sending/web/web-push.ts';
import { channelTypeDefinitionOf, type ChannelContext } from '../../../services/notifier/channels/channel-type.ts';
import type { ChannelTypeSender } from '../../../services/notifier/channels/type-definition.ts';
import type { OutgoingMessage } from '../../../services/notifier/messages/message.ts';
import { writeAttributes } from '../../../services/notifier/sirens/mqtt-messages.ts';
import { RelayClient } from '../../../services/notifier/sirens/relay-client.ts';
import { RelayOutput } from '../../../services/notifier/sirens/relay-output.ts';
import { ShellyRelay } from '../../../services/notifier/sirens/shelly-relay.ts';
import type { SirenDemand } from '../../../services/notifier/sirens/siren-output.ts';
import { TasmotaRelay } from '../../../services/notifier/sirens/tasmota-relay.ts';
import { MemoryTopicLedger } from '../channels/fcm.ts';

export const PUBLIC_URL = 'https://alerts.example.org';

/** A request, an email, a push or a siren's new state. */
export interface RecordedMessage {
  readonly atMs: number;
  readonly to: string;
  readonly content: Readonly<Record<string, unknown>>;
}

interface Request {
  readonly url: string;
  readonly headers: object;
  readonly body?: string;
}

const OK: Sent = { ok: true };
/** Has the fields by which each service confirms a request. */
const ACCEPTED = { ok: true, status: 1, access_token: 'token' };
const SIREN_OFF = writeAttributes(undefined);

const replyOf = (url: string, json: HttpReply['json']) =>
  ({ host: new URL(url).host, status: 200, text: JSON.stringify(json), json }) as HttpReply;

/** The real senders of every channel type. What would leave the process is recorded and accepted; no socket opens. */
export class RecordingSenders implements Disposable {
  readonly messages: RecordedMessage[] = [];
  readonly #senders = new Map<string, ChannelTypeSender<StoredChannel['configuration']['kind']>>();
  readonly #relays = new Map<string, RelayOutput>();
  readonly #sirenStates = new Map<string, string>();
  readonly #real = {
    mail: Reflect.get(SmtpSender.prototype, 'send'),
    push: Reflect.get(WebPushClient.prototype, 'send'),
  };
  readonly #context = {
    publicUrl: PUBLIC_URL,
    limitCall: (_number: string, place: () => Promise<unknown>) => place(),
    topicLedger: new MemoryTopicLedger(),
    // A siren follows its state, whatever message a delivery has.
    sirens: { send: () => OK },
    poster: {
      post: async ({ url, headers, body }: Request, classify = classifyHttpReply) => {
        if (!url.endsWith('/token')) await this.record(url, { headers, body });
        return classify(replyOf(url, ACCEPTED));
      },
      getOrFail: async ({ url }: Request) => {
        await this.record(url, {});
        const isOn = !/off$/i.test(url);
        return replyOf(url, { POWER: isOn ? 'ON' : 'OFF', ison: isOn, has_timer: isOn });
      },
    },
  } as unknown as ChannelContext;

  constructor() {
    SmtpSender.prototype.send = ({ to, ...mail }) => this.record(to.join(', '), mail);
    WebPushClient.prototype.send = ({ endpoint }, push) => this.record(endpoint, { ...push });
  }

  record(to: string, content: RecordedMessage['content']): Promise<Sent> {
    this.messages.push({ atMs: Date.now(), to, content });
    return Promise.resolve(OK);
  }

  async send(channel: StoredChannel, message: OutgoingMessage): Promise<Sent> {
    const sender =
      this.#senders.get(channel.id) ?? channelTypeDefinitionOf(channel.configuration.kind).open(this.#context);
    this.#senders.set(channel.id, sender);
    const sent = await sender.send(channel, message);
    if (!sent.ok) await this.record(channel.id, { failure: sent.failure });
    return sent;
  }

  async driveSiren({ channel: { id, configuration }, routes }: SirenDemand): Promise<void> {
    if (configuration.kind === 'webhook' && isRelayPreset(configuration.preset)) {
      const Relay = configuration.preset === 'tasmota' ? TasmotaRelay : ShellyRelay;
      const output =
        this.#relays.get(id) ?? new RelayOutput(new Relay(new RelayClient(this.#context.poster, configuration)));
      this.#relays.set(id, output);
      await output.apply(routes, false);
      return;
    }
    for (const route of routes) {
      const topic = `mqtt:${id}/${route.id}`;
      const on = decideSirenState(route.alerts, Date.now());
      const attributes = writeAttributes(on);
      if (attributes === (this.#sirenStates.get(topic) ?? SIREN_OFF)) continue;
      this.#sirenStates.set(topic, attributes);
      await this.record(topic, { state: on ? 'ON' : 'OFF', expires: on?.isOnlyEarthquakes, attributes });
    }
  }

  [Symbol.dispose](): void {
    for (const sender of this.#senders.values()) sender.close?.();
    SmtpSender.prototype.send = this.#real.mail;
    WebPushClient.prototype.send = this.#real.push;
  }
}
