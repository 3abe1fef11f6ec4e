import { findFleetWarnings } from '../../../control/system/health/save-warnings.ts';
import { localOperator } from '../../operator.ts';
import { printWarnings } from '../../output/print.ts';
import { withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';

/** Prints an import's own warnings, and those of fleet health. Errors are ignored because the import has already succeeded. */
export async function printFleetWarnings(own: readonly string[] | undefined): Promise<void> {
  printWarnings(own);
  printWarnings(
    await withDatabaseAndOptionalRedis((stores) => findFleetWarnings(stores, localOperator())).catch(() => []),
  );
}
