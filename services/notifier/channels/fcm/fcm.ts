import { isForResidents, isInterruptedDrill } from '../../../../core/residents/audience.ts';
import { RESIDENT_LANGUAGES } from '../../../../core/residents/wording.ts';
import { RecipientDeliveryTracker } from '../../../../platform/sending/address-results.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import type { AppEarthquake } from '../../messages/message.ts';
import { MACHINE_CHANNEL_TRAITS, type ChannelOf, type ChannelTypeDefinition } from '../type-definition.ts';
import { FcmApi } from './fcm-api.ts';
import { cancellationMessage, testMessage, warningMessage } from './fcm-message.ts';
import { topicName } from './topic-grid.ts';
import { MAY_HAVE_ARRIVED, WITHDRAWN } from './topic-ledger.ts';
import { batchCells, batchTopics, findWarnedCells } from './topic-plan.ts';

const REQUESTS_IN_FLIGHT = 32;

type Ledger = ReadonlyMap<string, number>;

interface TopicRequest {
  readonly topics: readonly string[];
  /** The ledger's value once FCM has accepted the request. */
  readonly value: number;
  readonly compose: () => object;
}

export const fcmChannelType: ChannelTypeDefinition<'fcm'> = {
  // A machine gets every significant version, and any of them can reach more topics.
  traits: () => MACHINE_CHANNEL_TRAITS,
  open({ poster, topicLedger }) {
    const apis = new Map<string, { readonly settings: string; readonly api: FcmApi }>();
    const apiOf = ({ id, configuration: { service_account: account, api_url: url } }: ChannelOf<'fcm'>): FcmApi => {
      const [known, settings] = [apis.get(id), JSON.stringify([account, url])];
      const api = known?.settings === settings ? known.api : new FcmApi(account, url, poster);
      apis.set(id, { settings, api });
      return api;
    };
    return {
      // Also keeps a token ready for the first warning.
      check: async (channel) => await apiOf(channel).signIn(),
      async send(channel, message) {
        const api = apiOf(channel);
        if (message.purpose === 'test' || message.notice !== undefined)
          return (await api.send(() => testMessage(channel.configuration, message))).sent;
        const { earthquake } = message;
        // A failure lets the route fall back to its next channel.
        if (earthquake === undefined || !isForResidents('on', earthquake.view))
          return sendFailure('phone apps get only real earthquakes and public drills', 'recipient', { isFinal: true });
        const { alert_id: alert, kind } = earthquake.view;
        if (kind === 'cleared' || earthquake.isUnwatched === true || isInterruptedDrill(earthquake.view))
          return { ok: true };
        const ledger = await topicLedger.read(channel.id, alert);
        if (ledger === undefined && kind === 'cancelled')
          return sendFailure('Redis does not answer, so the warned topics are unknown', 'recipient');
        const plan = kind === 'cancelled' ? planCancellations : planWarnings;
        return await sendAll(
          api,
          message.id,
          plan(earthquake, ledger ?? new Map(), channel),
          async ({ topics, value }, sent) => {
            if (sent.ok) return await topicLedger.write(channel.id, alert, topics, value);
            const unknown = topics.filter((topic) => ledger?.has(topic) !== true);
            if (sent.mayHaveArrived === true && unknown.length > 0)
              await topicLedger.write(channel.id, alert, unknown, MAY_HAVE_ARRIVED);
          },
        );
      },
    };
  },
};

/** A topic is sent a warning again only for a higher intensity class. */
function planWarnings(
  { view, zones }: AppEarthquake,
  ledger: Ledger,
  { configuration }: ChannelOf<'fcm'>,
): TopicRequest[] {
  const warned = findWarnedCells(view, zones, Date.now());
  return (configuration.language === null ? RESIDENT_LANGUAGES : [configuration.language])
    .flatMap((language) =>
      batchCells(warned.filter(({ key, intensity }) => intensity > (ledger.get(topicName(language, key)) ?? 0))).map(
        (cells, rank) => {
          const topics = cells.map(({ key }) => topicName(language, key));
          const compose = () => warningMessage(configuration, view, { topics, language }, cells);
          return { topics, value: cells[0].intensity, compose, rank };
        },
      ),
    )
    .sort((a, b) => a.rank - b.rank);
}

function planCancellations({ view }: AppEarthquake, ledger: Ledger): TopicRequest[] {
  const warned = [...ledger].filter(([, value]) => value !== WITHDRAWN).sort(([, a], [, b]) => b - a);
  return RESIDENT_LANGUAGES.flatMap((language) =>
    batchTopics(warned.map(([topic]) => topic).filter((topic) => topic.startsWith(topicName(language, '')))).map(
      (topics) => ({ topics, value: WITHDRAWN, compose: () => cancellationMessage(view, { topics, language }) }),
    ),
  );
}

/** Starts the requests in order. A retry plans again from the ledger, so it repeats none that succeeded. */
async function sendAll(
  api: FcmApi,
  messageId: string,
  requests: TopicRequest[],
  record: (request: TopicRequest, sent: Sent) => Promise<void>,
): Promise<Sent> {
  const tracker = new RecipientDeliveryTracker(messageId);
  let isAnyAccepted = false;
  const work = async (): Promise<void> => {
    for (let request = requests.shift(); request !== undefined; request = requests.shift()) {
      const { sent, canContinue } = await api.send(request.compose);
      if (!canContinue) requests.length = 0;
      if (!sent.ok || !isAnyAccepted) tracker.record('topics', sent);
      isAnyAccepted ||= sent.ok;
      await record(request, sent);
    }
  };
  await Promise.all(Array.from({ length: REQUESTS_IN_FLIGHT }, work));
  return tracker.result();
}
