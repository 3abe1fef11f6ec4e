import { warnAboutFleet } from '../../../control/system/health/save-warnings.ts';
import { localOperator } from '../../operator.ts';
import { tellWarnings } from '../../output/tell.ts';
import { withKnownStores } from '../../stores/with-stores.ts';

/** After an import, which has succeeded whether or not health can be checked. */
export async function tellFleetWarnings(): Promise<void> {
  tellWarnings(await withKnownStores((stores) => warnAboutFleet(stores, localOperator())).catch(() => []));
}
