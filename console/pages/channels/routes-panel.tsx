import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { showToast, showErrorToast, withErrorToast } from '../../app/toast.tsx';
import { Checkbox } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { reportUnchosenText } from '../../components/picker.tsx';
import { useAction } from '../../components/use-action.ts';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { capitalise, health } from '../../live/health.ts';
import { Icon } from '../../components/icon.tsx';
import { EmptyState } from '../../components/async-content.tsx';
import { language, userLocale, texts } from '../../i18n/texts.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { isEmailAddress } from './address-list.ts';
import { hasFixedRecipients } from './channel-traits.ts';
import { defaultAudience } from './default-audience.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { defaultRouteName, RouteFields } from './route-fields.tsx';
import { withRouteField, type RouteFormField } from './route-form-values.ts';
import { unusedName, withAccountsForAddresses, withPeople } from './route-recipients.ts';
import { isJsonEqual, mergeRuleDrafts } from '../rule/definition.ts';
import { RouteSentenceEditor } from './route-sentence-editor.tsx';
import { MinIntensitySelect } from '../../components/min-intensity.tsx';
import { showsSeismic } from '../../live/overview.ts';

interface RoutesProps {
  readonly routes: readonly NotificationRouteListItem[];
  /** The default recipients of a new route depend on the accounts. */
  readonly isLoadingPeople: boolean;
  readonly choices: RouteEditorChoices;
  readonly reload: () => void;
}

export function RoutesPanel({ routes, isLoadingPeople, choices, reload }: RoutesProps) {
  const t = texts.value.routes;
  const isAdmin = mayCall(routesApi.add);
  const [isAdding, setAdding] = useState(false);
  return (
    <Panel
      id="routes"
      title={t.heading}
      aside={
        isAdmin && (
          <button class="btn" disabled={isLoadingPeople} onClick={() => setAdding(true)}>
            <Icon name="plus" /> {t.add}
          </button>
        )
      }
    >
      {isAdding && (
        <DraftRow
          takenIds={routes.map(({ id }) => id)}
          choices={choices}
          reload={reload}
          close={() => setAdding(false)}
        />
      )}
      {routes.length === 0 && !isAdding && <EmptyState title={t.none} hint={t.noneHint} />}
      {routes.map((route) => (
        <RouteRow key={route.id} route={route} choices={choices} reload={reload} />
      ))}
    </Panel>
  );
}

interface DraftProps {
  readonly takenIds: readonly string[];
  readonly choices: RouteEditorChoices;
  readonly reload: () => void;
  readonly close: () => void;
}

const sendsPersonalEmail = (used: readonly (string | undefined)[], { channels }: RouteEditorChoices): boolean =>
  channels.some((each) => used.includes(each.id) && each.kind === 'email' && !hasFixedRecipients(each));

function defaultRoute(choices: RouteEditorChoices): NotificationRoute {
  const { channels, people } = choices;
  const shared = channels.filter(({ zones }) => zones === null);
  const channel = shared.find((each) => each.kind === 'email' && !hasFixedRecipients(each)) ?? shared[0] ?? channels[0];
  return notificationRouteSchema.parse({
    time_zone: userLocale.value.timeZone,
    min_severity: 'Moderate',
    to: defaultAudience(people, sendsPersonalEmail([channel?.id], choices)),
    channels: [channel?.id],
    all_clear: true,
    ...(channel?.zones && { zones: channel.zones }),
  });
}

/** A new route stays local until it is saved, because a stored route applies to active alerts at once. */
function DraftRow({ takenIds, choices, reload, close }: DraftProps) {
  const t = texts.value.routes;
  const [initial] = useState(() => defaultRoute(choices));
  const [route, setRoute] = useState(initial);
  const { run, isBusy: isSaving } = useAction();
  useUnsavedWarning(route !== initial);
  const audienceFor = ({ channels }: NotificationRoute) =>
    defaultAudience(choices.people, sendsPersonalEmail(channels, choices));
  const changePart = (part: RouteFormField, value: string): void => {
    const next = withRouteField(route, part, value, userLocale.value.timeZone);
    // Recipients that are still the default follow the channel.
    setRoute(part === 'by' && isJsonEqual(route.to, audienceFor(route)) ? { ...next, to: audienceFor(next) } : next);
  };
  const save = withErrorToast(async () => {
    if (reportUnchosenText()) return;
    const name = route.name.trim() || defaultRouteName(route, choices);
    // Route ids are global, and those of other zones are hidden from a zone admin.
    const zone = currentUser.value?.zones?.[0]?.id.slice(0, 16) ?? '';
    const id = unusedName(slugifyName(`${slugifyName(name).slice(0, 40)} ${zone}`), takenIds);
    try {
      const body = { id, ...(await withAccountsForAddresses(route, choices.people)), name };
      await callApi(routesApi.add, { body });
      close();
    } finally {
      reload();
    }
  });
  return (
    <div class="route changed">
      <p class="title">
        <b>{t.draft}</b> {t.draftHint}
      </p>
      <p class="sentence">
        <RouteSentenceEditor route={route} saved={initial} disabled={false} choices={choices} change={changePart} />
      </p>
      <RouteFields route={route} choices={choices} change={setRoute} />
      <RouteOptions route={route} choices={choices} disabled={false} change={setRoute} />
      <div class="save" role="status">
        <Preview route={route} />
        <button class="btn" disabled={isSaving} onClick={close}>
          {t.discard}
        </button>
        <button class="btn main" disabled={isSaving} onClick={() => void run(save)}>
          {t.save}
        </button>
      </div>
    </div>
  );
}

interface RowProps {
  readonly route: NotificationRouteListItem;
  readonly choices: RouteEditorChoices;
  readonly reload: () => void;
}

function RouteRow({ route: listed, choices, reload }: RowProps) {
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
  const mayChange = mayCall(routesApi.update) && !isShared;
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
  const save = async (): Promise<void> => {
    if (reportUnchosenText()) return;
    try {
      const headers = { 'if-match': `"${version}"` };
      await callApi(routesApi.update, {
        params: { id },
        body: { route: notificationRouteSchema.parse(await withAccountsForAddresses(route, choices.people)) },
        headers,
      });
      base.current = undefined;
    } catch (error) {
      showErrorToast(error);
    }
    reload();
  };
  const toggle = withErrorToast(async () => {
    await callApi(routesApi.update, { params: { id }, body: { disabled: !isDisabled } });
    reload();
  });
  const remove = async (): Promise<void> => {
    try {
      await callApi(routesApi.delete, { params: { id } });
      const undo = (): void => {
        void callApi(routesApi.add, { body: { id, ...saved } })
          .catch(showErrorToast)
          .finally(reload);
      };
      // The API creates routes enabled, so Undo would activate a disabled route.
      showToast(t.removed, isDisabled ? undefined : undo);
    } catch (error) {
      showErrorToast(error);
    }
    reload();
  };
  return (
    <div class={`route${isChanged ? ' changed' : ''}`}>
      <div class="route-head">
        <p class="title">
          <b>{saved.name || defaultRouteName(saved, choices)}</b>{' '}
          {isDisabled && <strong class="disabled">{t.disabled}</strong>}
        </p>
        {mayChange && (
          <>
            <button class="btn" aria-expanded={isEditing} onClick={() => setEditing(!isEditing)}>
              {routeFormTexts.value.edit}
            </button>
            <button class="btn" disabled={isChanged} onClick={() => void toggle()}>
              {isDisabled ? routeFormTexts.value.enable : routeFormTexts.value.disable}
            </button>
          </>
        )}
      </div>
      <p class="sentence">
        <RouteSentenceEditor
          route={route}
          saved={saved}
          disabled={!mayChange}
          choices={choices}
          change={(part, value) => setRoute(withRouteField(route, part, value, userLocale.value.timeZone))}
        />
      </p>
      <p class="deliveries">
        <b>{t.alerts(alerts)}</b> {t.matchPeriodSuffix}
        {mayChange && (
          <button class="btn bare square" aria-label={t.remove} title={t.remove} onClick={() => void remove()}>
            <Icon name="cross" />
          </button>
        )}
      </p>
      {isEditing && <RouteFields route={route} choices={choices} change={setRoute} />}
      <RouteOptions route={route} choices={choices} disabled={!mayChange} change={setRoute} />
      {!isChanged &&
        health.value?.findings
          .filter(({ subject }) => subject?.type === 'route' && subject.id === id)
          .map(({ code, title, cause, fix }) => (
            <p key={code} class="route-warning">
              {capitalise(title)}: {cause}; {fix}.
            </p>
          ))}
      {isShared && <p class="soft">{texts.value.channels.shared}</p>}
      {withoutEmail.length > 0 && <p class="soft">{t.unsubscribed(withoutEmail.join(', '))}</p>}
      {isChanged && (
        <div class="save" role="status">
          <Preview route={route} before={alerts} />
          <button class="btn" onClick={() => setRoute(saved)}>
            {t.discard}
          </button>
          <button class="btn main" onClick={() => void save()}>
            {t.save}
          </button>
        </div>
      )}
    </div>
  );
}

function Preview({ route, before }: { readonly route: NotificationRoute; readonly before?: number }) {
  const t = texts.value.routes;
  const people = route.to.people.filter((person) => !isEmailAddress(person));
  const body = { ...withPeople(route, people), name: '' };
  const preview = useResource(JSON.stringify(body), (signal) =>
    callApi(routesApi.preview, { query: { language: language.value }, body, signal }),
  );
  const alerts = preview.data.value?.alerts;
  // The warnings are about recipients, and cannot take those into account who have no account yet.
  const warnings = people.length < route.to.people.length ? [] : preview.data.value?.warnings;
  if (alerts === undefined) return <span />;
  return (
    <span>
      {before === undefined ? t.wouldMatch(alerts) : `${t.wouldMatch(alerts)}, ${t.matchCountChange(alerts - before)}`}.
      {warnings?.map((warning) => (
        <strong key={warning} class="route-warning">
          {capitalise(warning)}.
        </strong>
      ))}
    </span>
  );
}

interface Props {
  readonly route: NotificationRoute;
  readonly disabled: boolean;
  readonly change: (route: NotificationRoute) => void;
}

function RouteOptions({ choices, ...props }: Props & { readonly choices: RouteEditorChoices }) {
  const { route, disabled, change } = props;
  const used = [route, ...route.escalation].flatMap(({ channels = [] }) => channels);
  return (
    <>
      <RouteIntensity {...props} />
      {(route.urgency_by_shaking === true || (showsSeismic.value && matchesEarthquakes(route))) && (
        <Checkbox
          class="all-clear"
          label={routeFormTexts.value.urgencyByShaking}
          name="urgency_by_shaking"
          checked={route.urgency_by_shaking === true}
          disabled={disabled}
          onToggle={(isChecked) => change({ ...route, urgency_by_shaking: isChecked || undefined })}
        />
      )}
      <AllClearCheckbox {...props} />
      {sendsPersonalEmail(used, choices) && (
        <Checkbox
          class="all-clear"
          label={routeFormTexts.value.byLink}
          name="acknowledge_by_link"
          checked={route.acknowledge_by_link === true}
          disabled={disabled}
          onToggle={(isChecked) => change({ ...route, acknowledge_by_link: isChecked || undefined })}
        />
      )}
    </>
  );
}

function AllClearCheckbox({ route, disabled, change }: Props) {
  return (
    <Checkbox
      class="all-clear"
      label={texts.value.routes.allClear}
      name="all_clear"
      checked={route.all_clear === true}
      disabled={disabled}
      onToggle={(isChecked) => change({ ...route, all_clear: isChecked })}
    />
  );
}

const matchesEarthquakes = ({ kinds, tags }: NotificationRoute): boolean =>
  kinds?.includes('quorum') !== false && tags === undefined;

/** A route's minimum intensity; shown only if the route can match earthquakes. */
function RouteIntensity({ route, disabled, change }: Props) {
  if (!matchesEarthquakes(route)) return null;
  const { min_intensity: value, ...rest } = route;
  if (value === undefined && !showsSeismic.value) return null;
  return (
    <label class="min-intensity">
      {texts.value.routes.minIntensity.ofRoute}{' '}
      <MinIntensitySelect
        value={value}
        disabled={disabled}
        change={(chosen) => change(chosen === undefined ? rest : { ...rest, min_intensity: chosen })}
      />
    </label>
  );
}
