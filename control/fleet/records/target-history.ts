import type { Pool } from 'pg';
import type { RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { loadEarlierTags, loadSiteHistory, type Earlier } from './audited-history.ts';

/** Returns a function that lists a device with the tags and the site of each time, oldest first. Areas are today's. */
export async function loadTargetHistory(database: Pool, devices: readonly string[], sinceMs: number) {
  const earlierTagsOf = await loadEarlierTags(database, devices, sinceMs);
  const sitesOf = await loadSiteHistory(database, devices, sinceMs);
  return (target: RuleTargetDevice): readonly Earlier<RuleTargetDevice>[] => {
    const earlierTags = earlierTagsOf(target.device);
    const sites = sitesOf(target.device);
    const areas = target.zones.filter((zone) => zone !== sites.at(-1)?.value);
    const ends = new Set([...earlierTags, ...sites].map(({ untilMs }) => untilMs));
    return [...ends]
      .sort((a, b) => a - b)
      .map((untilMs) => {
        const tags = earlierTags.find((each) => each.untilMs >= untilMs)?.value ?? target.tags;
        const site = sites.find((each) => each.untilMs >= untilMs)?.value;
        return { value: { ...target, tags, zones: areas.concat(site ?? []) }, untilMs };
      });
  };
}
