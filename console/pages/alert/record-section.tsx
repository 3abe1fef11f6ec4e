import type { AlertDetails, Waveforms, StationEvidence } from '../../../contracts/api/alerts.ts';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { buildRecordSectionRows, type RecordSectionRowData } from './station-rows.ts';
import { RecordSectionRow, type RecordSectionScale } from './record-section-row.tsx';

interface SectionProps {
  readonly alert: AlertDetails;
  readonly waveforms: Waveforms | undefined;
}

const ROW = 34;
const TOP = 34;
const NARROW = 600;

/** Plots all stations' waveforms by distance. The gap between the alert and the S-wave arrival is the warning time. */
export function RecordSection({ alert, waveforms }: SectionProps) {
  const t = texts.value;
  const rows = buildRecordSectionRows(alert, waveforms);
  // The chart covers the first minutes of a live alert; no waveforms are stored for a past one.
  if (rows.length === 0 || alert.past === true) return null;
  const beganMs = Date.parse(alert.wave?.at ?? alert.began_at);
  const raisedS = (Date.parse(alert.raised_at) - beganMs) / 1000;
  const endS = endOf(rows, raisedS);
  const isQuorum = alert.agreement !== null;
  return (
    <Panel
      id="all"
      title={isQuorum ? t.alertPage.allStations : t.alertPage.readings}
      header={alert.wave !== null && <span class="end warned">{t.alertPage.legend}</span>}
    >
      <div class="section">
        <ResponsiveSvg
          label={isQuorum ? t.alertPage.allStationsLabel : t.alertPage.readings}
          height={TOP + rows.length * ROW + 6}
        >
          {(width) => {
            const isSmall = width < NARROW;
            const left = isSmall ? 136 : 232;
            const right = isSmall ? 12 : 148;
            const x = (s: number): number => left + ((s + BEFORE_S) / (endS + BEFORE_S)) * (width - left - right);
            const scale: RecordSectionScale = { x, left, right, width, isSmall, raisedS, endS, beganMs };
            const bottom = TOP + rows.length * ROW;
            return (
              <>
                {ticksOf(endS, isSmall).map((s) => (
                  <g key={s}>
                    <path class="grid" d={`M${x(s)} ${TOP}V${bottom}`} />
                    {Math.abs(x(s) - x(raisedS)) > 32 && (
                      <text x={x(s)} y={24} text-anchor="middle">
                        {s > 0
                          ? `${formatNumber(s, userLocale.value.locale)} s`
                          : isSmall || alert.wave === null
                            ? '0'
                            : t.alertPage.origin}
                      </text>
                    )}
                  </g>
                ))}
                {rows.map((row, index) => (
                  <RecordSectionRow
                    key={row.witness.id ?? index}
                    row={row}
                    reason={reasonOf(row.witness, Date.parse(alert.raised_at), t)}
                    middle={TOP + index * ROW + ROW / 2}
                    scale={scale}
                  />
                ))}
                <path class="raised" d={`M${x(raisedS)} ${TOP - 6}V${bottom}`} />
                <text class="raised-word" x={x(raisedS)} y={24} text-anchor="middle">
                  {t.alertPage.alert}
                </text>
              </>
            );
          }}
        </ResponsiveSvg>
      </div>
      {rows.map(
        ({ witness, clockCorrectionMs: ms }) =>
          ms !== undefined && (
            <p key={witness.id} class="hint">
              <Icon name="clock" />
              <span>{t.earthquake.clockCorrected(witness.name ?? '', formatClockOffset(ms, t))}</span>
            </p>
          ),
      )}
      {waveforms?.complete === false && (
        <p class="hint" role="status">
          <Icon name="clock" />
          <span>{t.alertPage.evidencePending}</span>
        </p>
      )}
      {alert.delay !== null && <Delay delay={alert.delay} />}
    </Panel>
  );
}

/** Says how much earlier the alert would have been raised had the offline devices been online. */
function Delay({ delay }: { readonly delay: NonNullable<AlertDetails['delay']> }) {
  const t = texts.value;
  return (
    <p class="hint">
      <Icon name="silent" />
      <span>
        {t.alertPage.earlierIfOnline(t.and(delay.devices.map(({ name }) => name)), t.span(roundDuration(delay.s)))}{' '}
        <a href="/devices?state=silent">{t.now.seeDevices(delay.devices.length)}</a>
      </span>
    </p>
  );
}

const BEFORE_S = 5;
const MIN_WINDOW_S = 30;
const MAX_WINDOW_S = 300;

function endOf(rows: readonly RecordSectionRowData[], raisedS: number): number {
  const last = Math.max(
    raisedS + 10,
    ...rows.map(({ shakingS, endS }) => Math.min(endS ?? Infinity, (shakingS ?? 0) + 20)),
  );
  return Math.min(MAX_WINDOW_S, Math.max(MIN_WINDOW_S, last));
}

function ticksOf(endS: number, isSmall: boolean): readonly number[] {
  const maxTicks = isSmall ? 3 : 7;
  const step = [5, 10, 20, 30, 60, 120].find((each) => endS / each <= maxTicks) ?? 300;
  return Array.from({ length: Math.floor(endS / step) + 1 }, (_, index) => index * step);
}

const formatClockOffset = (behindMs: number, t: Texts): string =>
  t.clockOffset(t.span(roundDuration(Math.abs(behindMs) / 1000)), behindMs > 0);

/** Describes a station's trigger order, or why it did not count towards the quorum. */
function reasonOf({ vote, no_vote: noVote }: StationEvidence, raisedMs: number, t: Texts): string {
  if (vote?.before_origin === true) return t.earthquake.beforeOrigin;
  if (vote !== null) return t.alertPage.triggerOrder(vote.order);
  if (noVote === null) return '';
  if (noVote.maintenance === true) return t.lifeCycle.maintenance;
  const { reason, since, behind_ms: behindMs } = noVote;
  if (reason === 'clock' && behindMs !== null) {
    return t.alertPage.notCountedReason(reason, formatClockOffset(behindMs, t));
  }
  return t.alertPage.notCountedReason(
    reason,
    since === null ? '' : t.span(roundDuration((raisedMs - Date.parse(since)) / 1000)),
  );
}
