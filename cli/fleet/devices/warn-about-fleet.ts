import { findFleetWarnings } from '../../../control/system/health/save-warnings.ts';
import { localOperator } from '../../operator.ts';
import { printWarnings } from '../../output/print.ts';
import { withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';

/** Prints fleet health warnings after an import. Errors are ignored because the import has already succeeded. */
export async function printFleetWarnings(): Promise<void> {
  printWarnings(
    await withDatabaseAndOptionalRedis((stores) => findFleetWarnings(stores, localOperator())).catch(() => []),
  );
}
