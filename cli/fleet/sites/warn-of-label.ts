import { describeMereLabel, loadSites } from '../../../control/fleet/zones/site-labels.ts';
import { printWarnings } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';

/** Warns if there are sites, and `--site` names none of them. */
export async function warnOfMereLabel(site: string | null | undefined): Promise<void> {
  if (site === undefined || site === null) return;
  const warning = describeMereLabel(site, await withCommandStores(({ database }) => loadSites(database, null)));
  if (warning !== undefined) printWarnings([`--site ${warning}`]);
}
