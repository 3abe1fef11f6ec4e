import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { ListRow, Panel } from '../../components/layout.tsx';
import { formatDateTime } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

const MAX_PERIODS = 5;

/** The latest maintenance periods and hardware replacement; nothing if there are none. */
export function ServiceHistoryPanel({
  device: { id, maintenance, replaced_at: replacedAt },
}: {
  readonly device: Device;
}) {
  const t = texts.value.lifeCycle;
  const periods = useResource(JSON.stringify([id, maintenance]), (signal) =>
    callApi(devicesApi.listMaintenance, { query: { device: id, limit: MAX_PERIODS }, signal }),
  );
  const time = (at: string): string => formatDateTime(Date.parse(at), userLocale.value, now.value);
  const rows = [
    ...(periods.data.value?.items ?? []).map(({ starts_at: at, ends_at: endsAt, note, started_by: by }) => ({
      at,
      icon: 'clock' as const,
      title: t.maintenance,
      description: [t.period(time(at), time(endsAt)), note, by.replace(/^operator:/, '')].filter(Boolean).join(' · '),
    })),
    ...(replacedAt === undefined
      ? []
      : [{ at: replacedAt, icon: 'loop' as const, title: t.replaced, description: time(replacedAt) }]),
  ].sort((a, b) => b.at.localeCompare(a.at));
  if (rows.length === 0) return null;
  return (
    <Panel id="service-history" title={t.history}>
      <ul>
        {rows.map(({ at, ...row }) => (
          <ListRow key={at} {...row} />
        ))}
      </ul>
    </Panel>
  );
}
