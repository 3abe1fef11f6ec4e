import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { EmptyState } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { coverageTexts } from '../../i18n/notifications/coverage.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { isJsonEqual } from '../rule/definition.ts';
import { CoverageStrip } from './coverage-strip.tsx';
import { defaultAudienceFor, defaultRoute, defaultRouteName, unusedId } from './default-route.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { RouteEditor } from './route-editor.tsx';
import { withAccountsForAddresses } from './route-recipients.ts';
import { RouteRow } from './route-row.tsx';
import { RouteSentence } from './route-sentence.tsx';
import type { WeekCoverage } from './use-coverage.ts';
import { scheduleFor, type WeekRange } from './week-ranges.ts';
import './routes.css';

interface RoutesProps {
  readonly routes: readonly NotificationRouteListItem[];
  /** The default recipients of a new route depend on the accounts. */
  readonly isLoadingPeople: boolean;
  readonly choices: RouteEditorChoices;
  readonly coverage: WeekCoverage | undefined;
  readonly reload: () => void;
}

export function RoutesPanel({ routes, isLoadingPeople, choices, coverage, reload }: RoutesProps) {
  const t = texts.value.routes;
  const { timeZone } = userLocale.value;
  const isAdmin = mayCall(routesApi.add);
  const [draft, setDraft] = useState<NotificationRoute>();
  const mayStart = isAdmin && !isLoadingPeople && draft === undefined;
  const cover = (hours: readonly WeekRange[]): void =>
    setDraft({ ...defaultRoute(choices), min_severity: undefined, schedule: scheduleFor(hours, timeZone) });
  return (
    <Panel
      id="routes"
      title={t.heading}
      aside={
        <>
          <span class="time-zone">{coverageTexts.value.timeZone(timeZone)}</span>
          {isAdmin && (
            <button class="btn" disabled={!mayStart} onClick={() => setDraft(defaultRoute(choices))}>
              <Icon name="plus" /> {t.add}
            </button>
          )}
        </>
      }
    >
      {draft && (
        <DraftRow initial={draft} routes={routes} choices={choices} reload={reload} close={() => setDraft(undefined)} />
      )}
      {routes.length === 0 && draft === undefined && <EmptyState title={t.none} hint={t.noneHint} />}
      {routes.map((route) => (
        <RouteRow key={route.id} route={route} choices={choices} coverage={coverage} reload={reload} />
      ))}
      {coverage !== undefined && routes.length > 0 && (
        <CoverageStrip
          coverage={coverage}
          names={new Map(routes.map((route) => [route.id, route.name || defaultRouteName(route, choices)]))}
          cover={mayStart ? cover : undefined}
        />
      )}
    </Panel>
  );
}

interface DraftProps extends Pick<RoutesProps, 'routes' | 'choices' | 'reload'> {
  readonly initial: NotificationRoute;
  readonly close: () => void;
}

/** A new route stays local until it is saved, because a stored route applies to active alerts at once. */
function DraftRow({ initial, routes, choices, reload, close }: DraftProps) {
  const t = texts.value.routes;
  const [route, setRoute] = useState(initial);
  useUnsavedWarning(route !== initial);
  const element = useRef<HTMLDivElement>(null);
  // "Cover these hours" is below all the routes. A passive effect could take the focus from a field that is being typed in.
  useLayoutEffect(() => element.current?.focus(), []);
  const change = (next: NotificationRoute): void => {
    // Recipients that are still the default follow the channels.
    const follows =
      next.channels !== route.channels && isJsonEqual(route.to, defaultAudienceFor(route.channels, choices));
    setRoute(follows ? { ...next, to: defaultAudienceFor(next.channels, choices) } : next);
  };
  const save = async (): Promise<void> => {
    const name = route.name.trim() || defaultRouteName(route, choices);
    try {
      const body = { ...(await withAccountsForAddresses(route, choices.people)), id: unusedId(name, routes), name };
      await callApi(routesApi.add, { body });
      close();
    } finally {
      reload();
    }
  };
  return (
    <div ref={element} class="route changed" tabIndex={-1}>
      <Icon name="plus" />
      <div>
        <p class="title">
          <b>{t.draft}</b> <span>{t.draftHint}</span>
        </p>
        <RouteSentence route={route} choices={choices} />
      </div>
      <RouteEditor route={route} choices={choices} change={change} save={save} discard={close} />
    </div>
  );
}
