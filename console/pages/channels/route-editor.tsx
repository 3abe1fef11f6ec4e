import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Form } from '../../components/form.tsx';
import { useAction } from '../../components/use-action.ts';
import type { Zones } from '../../components/use-zones.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { language, texts } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import { isEmailAddress } from './address-list.ts';
import type { RouteFieldProps } from './route-editor-choices.ts';
import { RouteFields } from './route-fields.tsx';
import { findPeopleGainingAccess, mapPeople } from './route-recipients.ts';

interface EditorProps extends RouteFieldProps {
  /** How many alerts the stored route matched. */
  readonly matchedBefore?: number;
  readonly save: () => Promise<void>;
  readonly discard: () => void;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

export function RouteEditor({ matchedBefore, save, discard, children, ...fields }: EditorProps) {
  const t = texts.value.routes;
  const { run, isBusy, error } = useAction();
  const element = useRef<HTMLDivElement>(null);
  const submit = async (): Promise<void> => {
    const invalid = element.current?.querySelector('.field-error, .picker-error');
    if (invalid) invalid.scrollIntoView({ block: 'center' });
    else await run(save);
  };
  return (
    <div ref={element} class="route-editor">
      <Form onSubmit={submit}>
        <RouteFields {...fields} />
        {error !== undefined && (
          <p role="alert" class="route-warning">
            {error}
          </p>
        )}
        <div class="save">
          <RoutePreview route={fields.route} choices={fields.choices} before={matchedBefore} />
          {children}
          <button type="button" class="btn" disabled={isBusy} onClick={discard}>
            {t.discard}
          </button>
          <button class="btn main" disabled={isBusy}>
            {t.save}
          </button>
        </div>
      </Form>
    </div>
  );
}

interface PreviewProps extends Pick<RouteFieldProps, 'route' | 'choices'> {
  readonly before: number | undefined;
}

function RoutePreview({ route, choices, before }: PreviewProps) {
  const t = texts.value.routes;
  const withAccountsOnly = mapPeople(route, (people) => people.filter((person) => !isEmailAddress(person)));
  const body = notificationRouteSchema.safeParse({ ...withAccountsOnly, name: '' }).data;
  const preview = useResource(
    body && JSON.stringify(body),
    async (signal) => body && (await callApi(routesApi.preview, { query: { language: language.value }, body, signal })),
  );
  const { alerts, warnings = [], recipient_zones: zones = [] } = (body && preview.data.value) ?? {};
  const gaining = findPeopleGainingAccess(route, choices.people, zones);
  const grantsSites = gaining.length > 0 && zones?.length !== 0 && choices.zones.all.length > 0;
  if (alerts === undefined) return <span role="status" />;
  const change = before === undefined ? '' : `, ${t.matchCountChange(alerts - before)}`;
  return (
    <span role="status">
      {t.wouldMatch(alerts)}
      {change}.
      {grantsSites && (
        <strong class="route-warning">
          {routeFormTexts.value.grantsAccess(gaining.join(', '), formatZones(zones, choices.zones))}
        </strong>
      )}
      {/* The warnings are about the recipients' present accounts, which saving is about to create or widen. */}
      {gaining.length === 0 &&
        warnings.map((warning) => (
          <strong key={warning} class="route-warning">
            {capitalise(warning)}.
          </strong>
        ))}
    </span>
  );
}

/** Names sites and zones for a sentence. @param ids null for all */
const formatZones = (ids: readonly string[] | null, { all, words }: Zones): string =>
  ids?.map((zone) => all.find(({ id }) => id === zone)?.name ?? zone).join(', ') ?? words.all.toLowerCase();
