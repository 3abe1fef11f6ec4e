import type { Registry } from 'prom-client';
import type { TrackRecord } from '../../contracts/api/track-record.ts';
import type { DataCentreClients } from '../../control/seismic/data-centres/data-centre-clients.ts';
import { finishReports } from '../../control/seismic/report/read-report.ts';
import { readTrackRecord } from '../../control/seismic/track-record/read-track-record.ts';
import { updateTrackRecord } from '../../control/seismic/track-record/update-track-record.ts';
import type { Stores } from '../../control/stores.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { claimTrackRecordUpdate } from '../../platform/postgres/track-record-store.ts';
import { writeOfficialListings } from '../../platform/redis/official-listings.ts';
import { registerTrackRecordGauges } from './metrics.ts';

const PAUSE_MS = 10_000;
const MEASURE_EVERY_MS = 60_000;

export function createTrackRecordLoop(stores: Stores, clients: DataCentreClients, registry: Registry, log: Logger) {
  let record: TrackRecord | undefined;
  let measuredMs = -Infinity;
  registerTrackRecordGauges(registry, () => record);
  const pass = async (signal: AbortSignal): Promise<void> => {
    const isClaimed = await claimTrackRecordUpdate(stores.database);
    if (isClaimed) await updateTrackRecord(stores.database, clients, signal);
    if (!isClaimed && performance.now() - measuredMs < MEASURE_EVERY_MS) return;
    record = await readTrackRecord(stores.database, 365);
    measuredMs = performance.now();
    if (!isClaimed) return;
    await writeOfficialListings(stores.redis, record.entries);
    await finishReports(stores);
  };
  return new RunLoop({ name: 'update the track record', log, pauseMs: PAUSE_MS, idle: UNTIL_COMMIT, pass });
}
