/** Queries an FDSN event service. */
import { failureResult, successResult, type Result } from '../../../core/result.ts';
import { readEventText, type EventListing } from '../../../core/seismic-formats/read-event-text.ts';
import type { FdsnClient, FdsnQueryOptions } from '../../../platform/fdsn/fdsn-client.ts';

export type EventQuery = Readonly<Record<string, string | number>>;

const MAX_REPLY_BYTES = 20e6;
/** Its text format has no column for the type, so a quarry blast would pass for an earthquake. */
const HOST_WITHOUT_TYPES = 'earthquake.usgs.gov';

/** Excludes blasts from a response that has no event types. Other services reject this, or drop unreviewed events. */
export function typeFilterOf(url: string): EventQuery | undefined {
  return new URL(url).hostname === HOST_WITHOUT_TYPES ? { eventtype: 'earthquake' } : undefined;
}

export async function queryEvents(
  client: FdsnClient,
  query: EventQuery,
  options: Omit<FdsnQueryOptions, 'maxBytes'>,
): Promise<Result<EventListing, string>> {
  const reply = await client.query('event', { ...query, format: 'text' }, { ...options, maxBytes: MAX_REPLY_BYTES });
  if (!reply.ok) return reply;
  const read = readEventText(reply.value.toString());
  if (!read.ok) return failureResult(`its reply ${read.error}`);
  // Nobody sees the reply, so its line numbers would not help.
  const unusable = read.value.unusable.map(({ line: _line, ...entry }) => entry);
  return successResult({ ...read.value, unusable });
}

export const mergeListings = (listings: readonly EventListing[]): EventListing => ({
  earthquakes: listings.flatMap(({ earthquakes }) => earthquakes),
  unusable: listings.flatMap(({ unusable }) => unusable),
  dismissed: listings.flatMap(({ dismissed }) => dismissed),
});
