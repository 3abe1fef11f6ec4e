import { channelsApi, phonesApi } from '../../contracts/api/endpoints/channels.ts';
import { deliveriesApi } from '../../contracts/api/endpoints/deliveries.ts';
import type { Channel } from '../../contracts/api/notifications.ts';
import { callApi } from '../api/api.ts';
import { mayCall } from '../api/permissions.ts';
import { texts } from '../i18n/texts.ts';

const POLL_INTERVAL_MS = 500;
const MAX_POLLS = 60;

export interface TestOutcome {
  /** False if it failed, or has not been sent yet. */
  readonly isSent: boolean;
  readonly text: string;
  /** Why it failed, in the notifier's words. */
  readonly reason?: string;
}

/** Sends a test message through a channel, and waits for the outcome. */
export async function sendChannelTest(channel: Channel, isEarthquake = false): Promise<TestOutcome> {
  const t = texts.value.channels;
  const params = { id: channel.id };
  const { delivery, sent_to: sentTo } = mayCall(channelsApi.test)
    ? await callApi(channelsApi.test, { params, query: isEarthquake ? { earthquake: true } : {} })
    : await callApi(phonesApi.test, { params });
  for (let poll = 0; poll < MAX_POLLS; poll += 1) {
    const { state, reason } = await callApi(deliveriesApi.get, { params: { id: delivery } });
    if (state === 'delivered') return { isSent: true, text: describeDelivered(channel, sentTo) };
    if (reason !== null) return { isSent: false, text: t.testFailed(reason), reason };
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
  return { isSent: false, text: t.testWaiting };
}

function describeDelivered({ name, unconfirmed }: Channel, sentTo: string | undefined): string {
  const t = texts.value.channels;
  if (sentTo !== undefined) return t.testDeliveredTo(name, sentTo);
  return unconfirmed ? t.accepted(name) : t.testDelivered(name);
}
