import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Form } from '../../components/form.tsx';
import { useAction } from '../../components/use-action.ts';
import { language, texts } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import { isEmailAddress } from './address-list.ts';
import type { RouteFieldProps } from './route-editor-choices.ts';
import { RouteFields } from './route-fields.tsx';
import { audiencesOf, mapPeople } from './route-recipients.ts';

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
          <MatchCount route={fields.route} before={matchedBefore} />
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

function MatchCount({ route, before }: { readonly route: NotificationRoute; readonly before: number | undefined }) {
  const t = texts.value.routes;
  const withAccountsOnly = mapPeople(route, (people) => people.filter((person) => !isEmailAddress(person)));
  const body = notificationRouteSchema.safeParse({ ...withAccountsOnly, name: '' }).data;
  const preview = useResource(
    body && JSON.stringify(body),
    async (signal) => body && (await callApi(routesApi.preview, { query: { language: language.value }, body, signal })),
  );
  const { alerts, warnings = [] } = (body && preview.data.value) ?? {};
  // The warnings are about recipients, and cannot take those into account who have no account yet.
  const hasAddresses = audiencesOf(route).some(({ people }) => people.some(isEmailAddress));
  if (alerts === undefined) return <span role="status" />;
  const change = before === undefined ? '' : `, ${t.matchCountChange(alerts - before)}`;
  return (
    <span role="status">
      {t.wouldMatch(alerts)}
      {change}.
      {!hasAddresses &&
        warnings.map((warning) => (
          <strong key={warning} class="route-warning">
            {capitalise(warning)}.
          </strong>
        ))}
    </span>
  );
}
