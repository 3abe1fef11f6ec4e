import type { Statistics } from '../../../contracts/api/statistics.ts';
import { Panel, Table } from '../../components/layout.tsx';
import { formatNumber, formatPercent } from '../../format/measures.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

export function ZoneStatisticsPanel({ statistics: { zones } }: { readonly statistics: Statistics }) {
  const t = texts.value.statistics;
  const { locale } = userLocale.value;
  const number = (value: number): string => formatNumber(value, locale);
  return (
    <Panel id="zones" title={t.byZone}>
      <Table
        class="cards zones"
        columns={[t.zone, [t.deviceCount, 'num'], [t.uptime, 'num'], [t.alertsLane, 'num'], [t.rejected, 'num']]}
      >
        {zones.map(({ zone, devices, availability, alerts, refused }) => (
          <tr key={zone?.id ?? ''}>
            <td>
              {zone === null ? (
                t.noZone
              ) : (
                <a class="name" href={`/devices?zone=${encodeURIComponent(zone.id)}`}>
                  {zone.name}
                </a>
              )}
            </td>
            <td class="num">{number(devices)}</td>
            <td class="num" data-word={t.uptime.toLowerCase()}>
              {availability === null ? '–' : formatPercent(availability, locale)}
            </td>
            <td class="num">{number(alerts)}</td>
            <td class="num">{number(refused)}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

const BAR = 96;

export function RejectionCodesPanel({ statistics: { refusals } }: { readonly statistics: Statistics }) {
  const t = texts.value;
  const maxCount = Math.max(1, ...refusals.map(({ count }) => count));
  return (
    <Panel id="codes" title={refusals.length === 0 ? t.statistics.noRejections : t.statistics.rejectionReasons}>
      {refusals.length > 0 && (
        <table class="table codes">
          <tbody>
            {refusals.map(({ code, count }) => (
              <tr key={code}>
                <td>
                  {t.rejections[code]?.[0] ?? code}
                  <small class="mono">{code}</small>
                </td>
                <td>
                  <svg class="bar" width={BAR} height={6} aria-hidden="true">
                    <rect width={Math.max(2, (count / maxCount) * BAR)} height={6} fill="var(--trace-quiet)" />
                  </svg>
                </td>
                <td class="num">{formatNumber(count, userLocale.value.locale)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Panel>
  );
}
