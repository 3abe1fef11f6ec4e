import type { EarthquakeReport } from '../../../contracts/api/track-record.ts';
import { intensityWord } from '../../../core/residents/wording.ts';
import { intensityToRomanNumeral } from '../../../core/seismology/intensity.ts';
import { describeOfficial } from '../../../core/track-record/wording.ts';
import { ShakingMap } from '../map/shaking-map.tsx';
import { toPosition } from '../state/earthquakes.ts';
import { describeWarning, Figures } from './parts.tsx';
import { affectedPlaces, titlePlaceOf } from './report-places.ts';
import { formatDateAndTime, formatTime, RECORD_TEXTS, type Reader } from './texts.ts';

type Props = Reader & { readonly report: EarthquakeReport };

const CLOCK = { hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 1 } as const;

export function ReportView(props: Props) {
  const { report, language } = props;
  const t = RECORD_TEXTS[language];
  const { purpose, outcome, official, shaking, places } = report;
  const titlePlace = titlePlaceOf(report, language);
  const affected = affectedPlaces(places);
  const [mostShaken] = affected;
  const level = (intensity: number) => `${intensityToRomanNumeral(intensity)} (${intensityWord(intensity, language)})`;
  return (
    <article class="after" lang={language}>
      <h1>
        {t.titles[purpose]}
        {titlePlace && `: ${titlePlace}`}
      </h1>
      <p>
        <b>{formatDateAndTime(official?.time ?? report.raised_at, props)}.</b> {purpose !== 'actual' && t.noEarthquake}{' '}
        {official && `${t.official}: ${describeOfficial(official)}.`}{' '}
        {purpose !== 'drill' && shaking?.magnitude !== undefined && `${t.estimate}: M${shaking.magnitude.toFixed(1)}.`}{' '}
        {outcome !== null && outcome !== 'hit' && outcome !== 'miss' && t.verdicts[outcome]}{' '}
        {report.withdrawn && purpose === 'actual' && t.withdrawn} {report.ended_at === null && t.ongoing}
      </p>
      {places.length === 0 ? (
        <p>{t.noPlaces}</p>
      ) : (
        <table>
          <thead>
            <tr>
              {t.columns.map((name) => (
                <th key={name}>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {places.map(({ id, measured, levels: [first], ...place }) => (
              <tr key={id}>
                <th scope="row">{place.name}</th>
                <td>
                  {place.told !== null &&
                    first &&
                    first.level < place.told &&
                    `${intensityToRomanNumeral(first.level)}, ${t.later} `}
                  {place.told === null ? (place.warned ? t.noLevel : '–') : level(place.told)}
                </td>
                <td>{describeWarning(place, props)}</td>
                <td>
                  {measured
                    ? `${measured.lower_bound ? '≥ ' : ''}${level(measured.intensity)}`
                    : purpose === 'actual'
                      ? t.noData
                      : '–'}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <small>{t.placesHint(official !== null)}</small>
      <div class="halves">
        {shaking && report.origin && (
          <figure>
            <ShakingMap
              earthquake={report}
              warned={affected}
              towns={places}
              own={mostShaken && { ...toPosition(mostShaken.position), name: mostShaken.name }}
              official={official ? { ...official, name: t.officialEpicentre } : undefined}
              label={t.map}
            />
            <figcaption>
              <small>{t.map}</small>
            </figcaption>
          </figure>
        )}
        <Reach {...props} />
      </div>
      <Timeline {...props} />
    </article>
  );
}

function Reach({ report: { counts, purpose }, language }: Props) {
  const t = RECORD_TEXTS[language];
  if (counts === null) return <p>{t.notCounted}</p>;
  const { pushes, sirens, pages, heard } = counts;
  const started = sirens.filter(({ started_at: at }) => at !== null).length;
  return (
    <section>
      <h2>{t.reached}</h2>
      <Figures
        rows={[
          [t.sirens, sirens.length === 0 ? 0 : `${started} ${t.of} ${sirens.length}`],
          [t.pages, pages ?? false],
          [t.pushes.before, pushes.before],
          [t.pushes.after, pushes.after],
          [t.pushes.untimed, pushes.untimed || false],
          [t.pushes.updates, pushes.updates],
          [t.pushes.failures, pushes.failures || false],
          [t.heard, purpose === 'drill' && heard],
        ]}
      />
      <p>
        {sirens
          .flatMap(({ name, started_at: on, stopped_at: off }) =>
            off ? [] : on ? t.sirenOpen(name) : t.sirenFailed(name),
          )
          .join(' ')}
      </p>
      <small>{t.reachedHint}</small>
    </section>
  );
}

function Timeline(props: Props) {
  const t = RECORD_TEXTS[props.language];
  const {
    official,
    origin,
    outcome,
    withdrawn,
    purpose,
    places,
    counts,
    raised_at: raisedAt,
    ended_at: endedAt,
  } = props.report;
  const began = official?.time ?? (origin && new Date(origin.time_us / 1000).toISOString());
  const events: readonly (readonly [at: string | null | undefined, text: string])[] = [
    [purpose === 'actual' && (official || !(withdrawn || outcome === 'false-alert')) ? began : null, t.began],
    [raisedAt, t.raised],
    ...affectedPlaces(places).flatMap(({ name, warned_at, s_wave_at, levels }) => [
      [warned_at, t.placeWarned(name)] as const,
      ...levels.slice(1).map(({ at, level }) => [at, t.raisedTo(name, intensityToRomanNumeral(level))] as const),
      [s_wave_at, purpose === 'actual' ? t.placeShaken(name) : t.countedDown(name)] as const,
    ]),
    [counts?.pushes.first_at, t.firstPush],
    ...(counts?.sirens ?? []).flatMap(({ name, started_at, stopped_at }) => [
      [started_at, t.sirenOn(name)] as const,
      [stopped_at, t.sirenOff(name)] as const,
    ]),
    [endedAt, t.ended],
  ];
  return (
    <section>
      <h2>{t.timeline}</h2>
      <ol>
        {events
          .flatMap(([at, text]) => (at ? { at, text } : []))
          .sort((a, b) => a.at.localeCompare(b.at))
          .map(({ at, text }, index) => (
            <li key={index}>
              <time dateTime={at}>{formatTime(at, props, CLOCK)}</time> <span>{text}</span>
            </li>
          ))}
      </ol>
    </section>
  );
}
