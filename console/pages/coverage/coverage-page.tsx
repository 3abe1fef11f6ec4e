import { useMemo, useState } from 'preact/hooks';
import type { CoverageReport } from '../../../contracts/api/coverage.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { ASSUMED_LATENCY_S, type WarningTimeBand } from '../../../core/places/warning-times.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { formatKm, formatNumber, formatPosition, NBSP } from '../../format/measures.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { planTexts } from '../../i18n/plan.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { boundingBox } from '../../map/bounds.ts';
import { AreaMap } from '../../map/area-map.tsx';
import { PlaceDialog } from '../places/places-page.tsx';
import { isCellCovered, coverageFeatures } from './coverage-shapes.ts';
import './coverage.css';

const REFRESH_INTERVAL_MS = 30_000;

/** Where an event would be detected, how much warning named places get, and which repair helps most. */
export function CoveragePage() {
  const t = texts.value.coverage;
  const report = useApi(overviewApi.getCoverage, { intervalMs: REFRESH_INTERVAL_MS });
  const devices = useApi(devicesApi.listOnMap, { query: { limit: 2000 } });
  useDocumentTitle(t.title);
  const found = report.data.value;
  if (found === undefined || devices.data.value === undefined)
    return <LoadingPage error={report.error.value ?? devices.error.value} reload={report.reload} />;
  if (found.rule === null || found.cells.length === 0) {
    return (
      <main id="main" class="page" tabIndex={-1}>
        <div class="empty">
          <h1>{t.title}</h1>
          <p>{t.noRule}</p>
          {hasGlobalRole('operator') && (
            <a class="btn main" href="/rules#add">
              {texts.value.rules.add}
            </a>
          )}
          <a class="link" href="/plan">
            {t.plan}
          </a>
        </div>
      </main>
    );
  }
  return (
    <main id="main" class="map-page coverage" tabIndex={-1}>
      <Summary
        spots={found}
        rule={found.rule}
        addPlace={<AddPlace devices={devices.data.value.items} onAdded={report.reload} />}
      />
      <CoverageMap spots={found} devices={devices.data.value.items} />
    </main>
  );
}

/** Rounds to two significant digits; the grid is too coarse for more. */
const roundArea = (km2: number): number => Number(km2.toPrecision(2));

function Summary({
  spots: report,
  rule,
  addPlace,
}: {
  readonly addPlace: preact.ComponentChildren;
  readonly spots: CoverageReport;
  readonly rule: NonNullable<CoverageReport['rule']>;
}) {
  const t = texts.value.coverage;
  const { locale } = userLocale.value;
  const { repairs, new_device: newDevice, online, places } = report;
  const area = report.coverage.area_km2;
  // Sum the rounded parts, so that the displayed numbers add up.
  const total = roundArea(area.soon) + roundArea(area.late);
  const formatArea = (value: number): string => `${formatNumber(value, locale)}${NBSP}km²`;
  const km2 = (value: number): string => formatArea(roundArea(value));
  const gain = ({ soon, noticed }: { readonly soon: number; readonly noticed: number }): string =>
    noticed > 0 ? `+${km2(noticed)}` : t.areaDetectedEarlier(km2(soon));
  const gainLabel = report.in_zones ? t.gainInZones : t.coverageGained;
  return (
    <section class="sidebar" aria-labelledby="gist">
      <header>
        <h1 id="gist">{total > 0 ? t.covered(rule.headline, formatArea(total)) : t.notCovered(rule.headline)}</h1>
        <ul class="key">
          {(['soon', 'late'] as const).map((part) => (
            <li key={part}>
              <i class={part} />
              {t[part](report.soon_s)} <b>{km2(area[part])}</b>
            </li>
          ))}
          {report.in_zones && (
            <li>
              <i class="never" />
              {t.notDetected} <b>{km2(report.area_km2.never)}</b>
            </li>
          )}
          <li>
            <i class="edge" />
            {t.edge}
          </li>
        </ul>
        <p class="small">
          {t.quorumRequirement(rule.k, formatKm(rule.within_m, locale), online)} {places !== null && t.strongMotion}
        </p>
        {report.shared_gateways.map(({ id, devices }) => (
          <p key={id} class="small">
            {gatewayTexts.value.sharedVote(id, devices)}
          </p>
        ))}
        {report.poor_geometry && (
          <p class="small flagged">
            <Icon name="moderate" /> {planTexts.value[report.poor_geometry]}
          </p>
        )}
      </header>
      {places !== null && <WarningTimes places={places} />}
      {places?.length === 0 && addPlace}
      <h2 class="list-heading">
        {t.repairs} <span>{gainLabel}</span>
      </h2>
      {repairs.length === 0 && <p class="nothing">{report.in_zones ? t.noRepairInZones : t.noRepair}</p>}
      <ul>
        {repairs.map(({ id, name, state, gain_km2: wins }) => (
          <li key={id} class="row">
            <Icon name={state === 'online' ? 'cross' : state} />
            <a href={`/devices/${encodeURIComponent(id)}`}>{name}</a>
            <b>{gain(wins)}</b>
          </li>
        ))}
      </ul>
      <h2 class="list-heading">
        {t.newStation} <span>{gainLabel}</span>
      </h2>
      {newDevice === null ? (
        <p class="nothing">{t.noSite[online < rule.k - 1 ? 'few' : 'covered']}</p>
      ) : (
        <p class="row">
          <Icon name="plus" />
          <span>{formatPosition(newDevice.position.coordinates[1], newDevice.position.coordinates[0], locale)}</span>
          <b>{gain(newDevice.gain_km2)}</b>
        </p>
      )}
      <p class="nothing">
        <a href="/plan">{t.plan}</a>
      </p>
    </section>
  );
}

function CoverageMap({
  spots: report,
  devices,
}: {
  readonly spots: CoverageReport;
  readonly devices: readonly MapDevice[];
}) {
  const areas = useMemo(() => coverageFeatures(report).features, [report]);
  const view = useMemo(() => boundingBox(cornersOf(report)), []);
  return (
    <AreaMap
      label={texts.value.coverage.mapLabel}
      view={view}
      areas={areas}
      places={report.places}
      devices={devices}
      labelled={report.repairs}
    />
  );
}

/** What the map must show: the area of interest, all coverage and the named places. */
function cornersOf({ cells, cell: [width, height], coverage, places }: CoverageReport) {
  const corners = [...cells, ...coverage.cells.filter(isCellCovered)].flatMap(({ lon, lat }) =>
    [-0.5, 0.5].map((side) => {
      return { type: 'Point' as const, coordinates: [lon + side * width, lat + side * height] as [number, number] };
    }),
  );
  return [...corners, ...(places ?? []).map(({ position }) => position)];
}

/** Suggests the middle of the network, which for a town's network is the town. */
function AddPlace({ devices, onAdded }: { readonly devices: readonly MapDevice[]; readonly onAdded: () => void }) {
  const [isOpen, setOpen] = useState(false);
  if (!hasGlobalRole('operator')) return null;
  const median = (axis: 0 | 1): number => {
    const values = devices.flatMap(({ position }) => position?.coordinates[axis] ?? []).sort((a, b) => a - b);
    return Number((values[Math.floor(values.length / 2)] ?? 0).toFixed(3));
  };
  return (
    <div class="nothing">
      <button class="btn main" onClick={() => setOpen(true)}>
        {texts.value.places.add}
      </button>
      {isOpen && (
        <PlaceDialog
          place={undefined}
          suggested={[median(0), median(1)]}
          changed={onAdded}
          onClose={() => setOpen(false)}
        />
      )}
    </div>
  );
}

function WarningTimes({ places }: { readonly places: NonNullable<CoverageReport['places']> }) {
  const { coverage: t, alert } = texts.value;
  const timeOf = ({ min_s: minS, max_s: maxS }: WarningTimeBand): string => {
    if (maxS === 0) return t.noWarning;
    return minS === maxS ? alert.secondsShort(maxS) : t.range(String(minS), String(maxS), 's');
  };
  return (
    <>
      <h2 class="list-heading">
        {t.warningTimes} <span>{t.byDistance}</span>
      </h2>
      {places.map(({ id, name, warning }) => (
        <div key={id} class="warning">
          <h3>{name}</h3>
          {warning.length === 0 && <p class="small">{t.noneDetected}</p>}
          {warning.length > 0 && (
            <dl>
              {warning.map((band) => (
                <div key={band.to_km}>
                  <dt>{t.range(String(band.from_km), String(band.to_km), 'km')}</dt>
                  <dd>{timeOf(band)}</dd>
                </div>
              ))}
            </dl>
          )}
        </div>
      ))}
      <p class="nothing">
        {places.length === 0 ? t.noPlaces : t.warningHint(ASSUMED_LATENCY_S)}{' '}
        {hasGlobalRole('operator') && <a href="/settings/places">{t.managePlaces}</a>}
      </p>
    </>
  );
}
