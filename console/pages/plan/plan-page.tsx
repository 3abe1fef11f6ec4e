import { useState } from 'preact/hooks';
import type { PlanBasis } from '../../../contracts/api/coverage.ts';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { distanceM, wrapLongitude, type Position } from '../../../core/geo/position.ts';
import { assessPlan, suggestSite } from '../../../core/places/plan-warning.ts';
import { findPoorGeometry } from '../../../core/places/station-geometry.ts';
import { ASSUMED_LATENCY_S } from '../../../core/places/warning-times.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole, mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, navigate, updateQueryParams } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { pointToPosition } from '../../components/arrivals.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { Checkbox, Form, TextField } from '../../components/form.tsx';
import { Icon, type IconName } from '../../components/icon.tsx';
import { selectLandmarks } from '../../components/landmarks.ts';
import { useDocumentTitle } from '../../components/layout.tsx';
import { PlaceAttribution } from '../../components/place-credit.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { TownSearch } from '../../components/town-search.tsx';
import { useAction } from '../../components/use-action.ts';
import { getFormText } from '../../format/form-data.ts';
import { formatKm, formatNumber, formatPosition } from '../../format/measures.ts';
import { planTexts } from '../../i18n/plan.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { AreaMap, shaded } from '../../map/area-map.tsx';
import type { MapBounds } from '../../map/map-view.tsx';
import { geodesicCircle } from '../../map/ring.ts';
import { findFeedGateway } from '../connect-stations/feed-gateway.ts';
import { prepareFeedGateway } from '../connect-stations/prepare-gateway.ts';
import { withFeeds } from '../connect-stations/feeds.ts';
import { PlaceDialog } from '../places/places-page.tsx';
import { findPastEpicentre, labelEpicentre, PastEpicentreField } from './past-epicentres.tsx';
import { formatPositions, isInReach, LIMITS, parsePosition } from './plan-text.ts';
import { PublicData } from './public-data.tsx';
import { SavedTowns } from './saved-towns.tsx';
import { ICONS, usePlan } from './use-plan.ts';
import './plan.css';

const TOOLS = ['town', 'station', 'epicentre'] as const;

const TOWN_SPACING_M = 25_000;
const WORLD: MapBounds = [-170, -55, 180, 70];
const EPICENTRE_MARGIN_DEGREES = 0.3;

/** One degree to each side of the town, or more to include the epicentre. */
function viewAround({ lat, lon }: Position, epicentre: Position = { lat, lon }): MapBounds {
  const offset = Math.max(Math.abs(epicentre.lat - lat), Math.abs(wrapLongitude(epicentre.lon - lon)));
  const reach = Math.max(1, offset + EPICENTRE_MARGIN_DEGREES);
  return [lon - reach, lat - reach, lon + reach, lat + reach];
}

function disc(centre: Position, radiusM: number) {
  const ring = geodesicCircle(centre, radiusM).map(([lon, lat]): [number, number] => [lon, lat]);
  return { type: 'Polygon' as const, coordinates: [[...ring, ...ring.slice(0, 1)]] };
}

async function addZoneIfMissing({ id, name, position }: Place): Promise<void> {
  if ((await callApi(zonesApi.list, { query: { limit: 2000 } })).items.some((zone) => zone.id === id)) return;
  const body = { name, area: disc(pointToPosition(position), 10_000) };
  await callApi(zonesApi.save, { params: { id }, body, headers: { 'if-none-match': '*' } });
}

export function PlanPage() {
  useDocumentTitle(planTexts.value.title);
  const { data, error, reload } = useApi(overviewApi.getPlanBasis);
  return data.value ? <Planner basis={data.value} /> : <LoadingPage error={error.value} reload={reload} />;
}

function RetiredNote({ device }: { readonly device: string | undefined }) {
  if (device === undefined) return null;
  return (
    <a class="link" href={`/devices/${encodeURIComponent(device)}`}>
      {planTexts.value.retired}
    </a>
  );
}

function Planner({ basis }: { readonly basis: PlanBasis }) {
  const [t, { places: words }, { locale }] = [planTexts.value, texts.value, userLocale.value];
  const query = currentUrl.value.searchParams;
  const places = useApi(placesApi.listNamed);
  const centres = useApi(dataCentresApi.list);
  const named = places.data.value?.items ?? [];
  const place = named.find(({ id }) => id === query.get('place')) ?? named[0];
  const town = place && pointToPosition(place.position);
  const { planned, epicentre, stations, listed, chosen, search, past, without, isUsed, retiredDeviceOf, isCut } =
    usePlan(basis, town);
  const gateways = useApi(gatewaysApi.list, { enabled: hasGlobalRole('operator') });
  const connected = findFeedGateway(gateways.data.value?.items ?? [])?.devices ?? 0;
  const [wanted, setTool] = useState<(typeof TOOLS)[number]>('station');
  const [newTown, setNewTown] = useState<Position>();
  const { run, isBusy: isConnecting, error: connectError } = useAction();
  const nearby = useApi(placesApi.listNearby, { query: town ?? { lat: 0, lon: 0 }, enabled: town !== undefined });
  const towns = selectLandmarks([...named, ...(nearby.current()?.items ?? [])], TOWN_SPACING_M).slice(named.length);
  const pastEpicentres = past.current()?.items ?? [];
  const selectedPast = findPastEpicentre(pastEpicentres, epicentre);
  const tool = town ? wanted : 'town';
  const mayAddTown = mayCall(placesApi.add);
  const tools = TOOLS.filter((each) => each !== 'town' || mayAddTown);
  const canPick = tools.includes(tool);
  const plan = town && epicentre && { rule: basis.rule, town, epicentre, stations };
  const [result, site, geometry] = [plan && assessPlan(plan), plan && suggestSite(plan), findPoorGeometry(stations)];
  const limits = t.limits(LIMITS.stations, LIMITS.km);
  const where = ({ lat, lon }: Position): string => formatPosition(lat, lon, locale);
  const update = (changes: Record<string, string>): void => updateQueryParams({ place: place?.id, ...changes });
  const setPlanned = (list: readonly Position[]): void =>
    list.length > LIMITS.stations ? showToast(limits) : update({ stations: formatPositions(list) });
  const chooseTown = withErrorToast(async (found: Place) => {
    const at = pointToPosition(found.position);
    const saved =
      (await callApi(placesApi.listNamed)).items.find(
        ({ name, position }) => name === found.name && distanceM(at, pointToPosition(position)) < 1,
      ) ?? (await callApi(placesApi.add, { body: { name: found.name, ...at } }));
    places.reload();
    if (saved.id !== place?.id) navigate(`/plan?place=${saved.id}`);
    setTool('station');
    if (hasGlobalRole('admin')) await addZoneIfMissing(saved);
  });
  const pick = (at: Position | undefined, hitM = 0, kind = tool): void => {
    if (at === undefined) return showToast(words.degreesHint);
    if (kind === 'town') return setNewTown(at);
    if (!town || !isInReach(town, at)) return showToast(t.tooFar(LIMITS.km));
    if (kind === 'epicentre') return update({ epicentre: formatPositions([at]) });
    const hit = planned.findIndex((each) => distanceM(each, at) < hitM);
    setPlanned(hit < 0 ? [...planned, at] : planned.toSpliced(hit, 1));
  };
  const marker = (position: Position | undefined, title: string, icon: IconName) =>
    position ? [{ id: title, position, title, icon, className: icon }] : [];
  const findPublicData = (): void => {
    if (!currentUrl.value.searchParams.has('public')) return update({ public: '1' });
    search.reload();
    past.reload();
  };
  const planQuery = () => new URLSearchParams({ ...Object.fromEntries(query), place: place?.id ?? '' });
  const connect = async (): Promise<void> => {
    await prepareFeedGateway();
    navigate(`/plan/connect?${withFeeds(planQuery(), chosen).toString()}`);
  };
  return (
    <main id="main" class="map-page editor plan" tabIndex={-1}>
      <div class="sidebar">
        <h1>
          {t.title}
          {place && `: ${place.name}`}
        </h1>
        {mayAddTown ? (
          <>
            <p>{t.intro}</p>
            <TownSearch onChoose={(found) => void chooseTown(found)} />
          </>
        ) : (
          <SavedTowns places={named} chosen={place} />
        )}
        {place && (
          <>
            <div class="result" role="status">
              {isCut && <p>{t.cut}</p>}
              {plan ? (
                <h2>
                  {result ? t.warning(result.minS, result.maxS) : t.tooFew(basis.rule.k, basis.rule.within_m / 1000)}
                </h2>
              ) : (
                <p>{t.noEpicentre}</p>
              )}
              {result && <p>{t.blind(formatKm(result.blindM, locale))}</p>}
              {geometry && (
                <p class="flagged">
                  <Icon name="moderate" /> {t[geometry]}
                </p>
              )}
            </div>
            {result && (
              <p>
                {t.assumptions(result.k, ASSUMED_LATENCY_S)} {result.maxS > 0 && t.higherFigure}{' '}
                {stations.some(({ delayS }) => delayS) && t.sooner}
              </p>
            )}
          </>
        )}
        {town && mayCall(dataCentresApi.findStations) && (
          <PublicData centres={centres} search={search} past={past} onSearch={findPublicData} />
        )}
        {canPick && <h2>{t.place}</h2>}
        {town && (
          <PastEpicentreField
            items={pastEpicentres}
            selected={selectedPast}
            onChoose={(at) => update({ epicentre: formatPositions([at]) })}
          />
        )}
        {town && (
          <SegmentedControl
            label={t.place}
            value={tool}
            choices={tools.map((value) => ({ value, text: t.tools[value] }))}
            onChange={setTool}
          />
        )}
        {canPick && (
          <>
            <Form onSubmit={(form) => pick(parsePosition(getFormText(form, 'lat'), getFormText(form, 'lon')))}>
              <TextField label={words.latitude} name="lat" required />
              <TextField label={words.longitude} name="lon" required />
              <button class="btn">{t.put}</button>
            </Form>
            <p>
              {t.clickHint} {limits}
            </p>
          </>
        )}
        {place && (
          <>
            {plan && <p>{site ? `${t.site}: ${where(site)}, ${t.orLand}.` : t.noSite}</p>}
            {site && (
              <button class="btn" onClick={() => pick(site, 0, 'station')}>
                {t.addSite}
              </button>
            )}
            {listed.length > 0 && <h2>{t.stations}</h2>}
            <ul tabIndex={0}>
              {listed.map(({ kind, device, name, position, delayS, isMeasured }, index) => (
                <li key={device}>
                  <Icon name={ICONS[kind]} />
                  <div>
                    <Checkbox
                      label={name}
                      checked={isUsed(device)}
                      disabled={retiredDeviceOf(device) !== undefined}
                      onToggle={(isOn) =>
                        kind === 'planned'
                          ? setPlanned(planned.toSpliced(index, 1))
                          : update({
                              without: (isOn ? without.filter((id) => id !== device) : [...without, device]).join('*'),
                            })
                      }
                    />
                    <p>
                      {where(position)}
                      {delayS !== undefined
                        ? t.delay(formatNumber(delayS, locale, 1), isMeasured)
                        : kind === 'registered' && t.registered}
                    </p>
                    <RetiredNote device={retiredDeviceOf(device)} />
                  </div>
                </li>
              ))}
            </ul>
            {mayCall(gatewaysApi.add) && (
              <>
                <h2>{t.next}</h2>
                <a class="link" href={`/plan/earthquakes?${planQuery().toString()}`}>
                  {t.past}
                </a>
                {connected > 0 && (
                  <a class="link" href={`/plan/connect?${withFeeds(planQuery(), []).toString()}`}>
                    {t.connected(connected)}
                  </a>
                )}
                <div class={chosen.length > 0 ? 'connect-action pinned' : 'connect-action'}>
                  {(chosen.length > 0 || connected === 0) && (
                    <button
                      class="btn main"
                      disabled={chosen.length === 0 || isConnecting}
                      onClick={() => void run(connect)}
                    >
                      {t.connect}
                    </button>
                  )}
                  <p>{chosen.length > 0 ? t.connectHint(chosen.length) : t.noneChosen}</p>
                  {connectError && <p role="alert">{connectError}</p>}
                </div>
              </>
            )}
          </>
        )}
        <PlaceAttribution />
      </div>
      <AreaMap
        label={t.map}
        view={town ? viewAround(town, selectedPast && epicentre) : WORLD}
        places={named}
        towns={towns}
        markers={[
          ...marker(epicentre, t.tools.epicentre, 'cross'),
          ...marker(site, t.site, 'search'),
          ...stations.flatMap(({ position, name, kind }) => marker(position, name, ICONS[kind])),
          ...pastEpicentres
            .filter((each) => each !== selectedPast)
            .flatMap((each) => marker(pointToPosition(each.position), labelEpicentre(each), 'wave')),
        ]}
        areas={shaded(epicentre && result && disc(epicentre, result.blindM))}
        {...(canPick && { onPick: pick })}
      />
      {newTown && (
        <PlaceDialog
          place={undefined}
          suggested={[Number(wrapLongitude(newTown.lon).toFixed(3)), Number(newTown.lat.toFixed(3))]}
          changed={(saved) => void chooseTown(saved)}
          onClose={() => setNewTown(undefined)}
        />
      )}
    </main>
  );
}
