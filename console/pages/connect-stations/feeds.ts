/** The chosen public stations, as the page's link stores them and as the gateway's command names them. */
import type { DataCentre } from '../../../contracts/api/data-centres.ts';

export interface Feed {
  readonly centre: DataCentre;
  /** `NET.STA` */
  readonly stations: readonly string[];
}

/** Each value is a data centre's address and its stations, separated by commas. */
const FEED_PARAMETER = 'feed';
/** Excludes wildcards, and everything that a shell interprets. */
export const STATION_CODE = /^[A-Z\d]{1,8}\.[A-Z\d]{1,8}$/;

export function withFeeds(
  query: URLSearchParams,
  stations: readonly { id: string; centre: string }[],
): URLSearchParams {
  const result = new URLSearchParams(query);
  result.delete(FEED_PARAMETER);
  for (const url of new Set(stations.map(({ centre }) => centre))) {
    const ids = stations.filter(({ centre }) => centre === url).map(({ id }) => id);
    result.append(FEED_PARAMETER, [url, ...ids].join());
  }
  return result;
}

/** A link can only select among the data centres that an admin has chosen, so it cannot put an address into the command. */
export function readFeeds(query: URLSearchParams, centres: readonly DataCentre[]): Feed[] {
  const listed = query.getAll(FEED_PARAMETER).map((value) => value.split(','));
  return centres.flatMap((centre) => {
    const codes = listed.find(([url]) => url === centre.url)?.slice(1) ?? [];
    const stations = [...new Set(codes)].filter((code) => STATION_CODE.test(code));
    return stations.length > 0 ? { centre, stations } : [];
  });
}

export const stationsOf = (feeds: readonly Feed[]): string[] => [...new Set(feeds.flatMap(({ stations }) => stations))];

/**
 * The gateway gets a data directory of its own: in the default one it would replace another gateway, and inherit its inputs.
 * @param enrolment the options that enrol a new gateway; empty to restart one
 */
export function feedCommand(gateway: string, feeds: readonly Feed[], enrolment: readonly string[]): string {
  return [
    'telltale gateway',
    ...enrolment,
    `--data ~/.telltale-${gateway}`,
    ...feeds.map(({ centre }) => `--seedlink ${centre.seedlink} --fdsn ${centre.url}`),
    `--stations ${stationsOf(feeds).join()}`,
  ].join(' ');
}
