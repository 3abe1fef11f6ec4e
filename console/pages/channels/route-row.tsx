import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { showErrorToast, showToast, withErrorToast } from '../../app/toast.tsx';
import { Icon } from '../../components/icon.tsx';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { coverageTexts } from '../../i18n/notifications/coverage.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts } from '../../i18n/texts.ts';
import { capitalise, health } from '../../live/health.ts';
import { isJsonEqual, mergeRuleDrafts } from '../rule/definition.ts';
import { channelLookOf } from './channel-look.ts';
import { defaultRouteName } from './default-route.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { RouteEditor } from './route-editor.tsx';
import { withAccountsForAddresses } from './route-recipients.ts';
import { RouteSentence } from './route-sentence.tsx';
import type { WeekCoverage } from './use-coverage.ts';
import { clockAt, dayAt } from './week-ranges.ts';

interface RowProps {
  readonly route: NotificationRouteListItem;
  readonly choices: RouteEditorChoices;
  readonly coverage: WeekCoverage | undefined;
  readonly reload: () => void;
}

export function RouteRow({ route: listed, choices, coverage, reload }: RowProps) {
  const t = texts.value.routes;
  const {
    id,
    version,
    disabled: isDisabled,
    alerts,
    without_mails: withoutEmail,
    read_only: isShared,
    ...saved
  } = listed;
  const [route, setRoute] = useState<NotificationRoute>(saved);
  const [isEditing, setEditing] = useState(false);
  const isChanged = !isJsonEqual(route, saved);
  useUnsavedWarning(isChanged);
  // What the edits are based on; undefined once they are saved. They stay on top of another user's version.
  const base = useRef<NotificationRoute | undefined>(saved);
  useLayoutEffect(() => {
    if (base.current === undefined) setEditing(false);
    setRoute(mergeRuleDrafts(base.current ?? route, route, saved) as NotificationRoute);
    base.current = saved;
  }, [version]);
  const discard = (): void => {
    setRoute(saved);
    setEditing(false);
  };
  const save = async (): Promise<void> => {
    try {
      // A name that the console made up from the recipients follows them.
      const isMadeUp = route.name === defaultRouteName(saved, choices);
      const named = isMadeUp ? { ...route, name: defaultRouteName(route, choices) } : route;
      const body = { route: notificationRouteSchema.parse(await withAccountsForAddresses(named, choices.people)) };
      const updated = await callApi(routesApi.update, {
        params: { id },
        body,
        headers: { 'if-match': `"${version}"` },
      });
      if (updated.version === version) discard();
      else base.current = undefined;
    } finally {
      reload();
    }
  };
  const toggle = withErrorToast(async () => {
    await callApi(routesApi.update, { params: { id }, body: { disabled: !isDisabled } });
    discard();
    reload();
  });
  const remove = withErrorToast(async () => {
    await callApi(routesApi.delete, { params: { id } }).finally(reload);
    const undo = (): void => {
      void callApi(routesApi.add, { body: { id, ...saved } })
        .catch(showErrorToast)
        .finally(reload);
    };
    // The API creates routes enabled, so Undo would activate a disabled route.
    showToast(t.removed, isDisabled ? undefined : undo);
  });
  const name = saved.name || defaultRouteName(saved, choices);
  const channel = choices.channels.find((each) => each.id === saved.channels[0]);
  const findings = health.value?.findings.filter(({ subject }) => subject?.type === 'route' && subject.id === id) ?? [];
  const isOff = isDisabled || (channel?.id === id && channel.owner !== undefined && channel.disabled);
  const isMeantToNotify = !isOff && saved.summary_at === undefined && saved.status.includes('Actual');
  const isSilent = isMeantToNotify && coverage?.routes.get(id)?.length === 0;
  const details = [t.wouldMatch(alerts), saved.schedule && coverage && describeDuty(coverage, id)];
  return (
    <div class={`route${isEditing ? ' changed' : ''}`}>
      <Icon name={channel === undefined ? 'bell' : channelLookOf(channel).icon} />
      <div>
        <p class="title">
          <b>{name}</b> {isOff && <strong class="disabled">{t.disabled}</strong>}{' '}
          <span>{details.filter(Boolean).join(' · ')}</span>
        </p>
        <RouteSentence route={route} choices={choices} />
        {!isChanged &&
          findings.map(({ code, title, cause, fix }) => (
            <p key={code} class="route-warning">
              {capitalise(title)}: {cause}; {fix}.
            </p>
          ))}
        {isSilent && findings.length === 0 && <p class="route-warning">{coverageTexts.value.reachesNobody}</p>}
        {isShared && <p class="small soft">{texts.value.channels.shared}</p>}
        {withoutEmail.length > 0 && <p class="small soft">{t.unsubscribed(withoutEmail.join(', '))}</p>}
      </div>
      {mayCall(routesApi.update) && !isShared && !isEditing && (
        <button class="btn" aria-label={routeFormTexts.value.editRoute(name)} onClick={() => setEditing(true)}>
          {routeFormTexts.value.edit}
        </button>
      )}
      {isEditing && (
        <RouteEditor
          route={route}
          choices={choices}
          change={setRoute}
          matchedBefore={alerts}
          save={save}
          discard={discard}
        >
          <button type="button" class="btn bare" onClick={() => void remove()}>
            {t.remove}
          </button>
          <button type="button" class="btn bare" disabled={isChanged} onClick={() => void toggle()}>
            {isDisabled ? routeFormTexts.value.enable : routeFormTexts.value.disable}
          </button>
        </RouteEditor>
      )}
    </div>
  );
}

function describeDuty({ routes, minute }: WeekCoverage, id: string): string | undefined {
  const t = coverageTexts.value;
  const ranges = routes.get(id) ?? [];
  const next = ranges.find(({ to }) => to > minute) ?? ranges[0];
  if (next === undefined) return undefined;
  if (next.from <= minute && minute < next.to) return t.onDuty;
  const isToday = next.from > minute && dayAt(next.from) === dayAt(minute);
  return isToday
    ? t.nextAt(clockAt(next.from))
    : t.nextOn(texts.value.routes.days[dayAt(next.from)], clockAt(next.from));
}
