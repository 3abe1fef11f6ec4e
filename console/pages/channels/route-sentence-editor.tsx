import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { zoneLabelOf } from '../../components/use-zones.ts';
import { texts, type Texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { RouteFormatter } from './describe-route.ts';
import {
  CUSTOM_VALUE_OPTION,
  EARTHQUAKES_ONLY_OPTION,
  toRouteFormValues,
  ESCALATION_DELAYS_MIN,
  type RouteFormField,
} from './route-form-values.ts';

interface Props {
  readonly route: NotificationRoute;
  readonly saved: NotificationRoute;
  readonly choices: RouteEditorChoices;
  readonly disabled: boolean;
  readonly change: (part: RouteFormField, value: string) => void;
}

/** Renders a route as a sentence with an inline `<select>` for each editable part. */
export function RouteSentenceEditor({ route, saved, choices, disabled, change }: Props) {
  const t = texts.value;
  const [sentence, before] = [toRouteFormValues(route), toRouteFormValues(saved)];
  const description = new RouteFormatter(route, choices, t);
  const [step] = route.escalation;
  const slot = (part: RouteFormField) => (
    <Slot
      part={part}
      disabled={disabled}
      value={sentence[part]}
      isNew={sentence[part] !== before[part]}
      options={optionsOf(part, route, description, choices, t)}
      change={(value) => change(part, value)}
    />
  );
  return (
    <>
      {slot('severity')} {description.rules()} {route.tags && routeFormTexts.value.withTags(t.routes.or(route.tags))}{' '}
      {t.routes.zonesPrefix} {slot('zone')}, {slot('hours')}
      {route.schedule !== undefined && ` (${route.schedule.time_zone})`},{' '}
      {description.usesAudience() && (
        <>
          {t.routes.to} {slot('who')}{' '}
        </>
      )}
      {t.routes.by} {slot('by')}. {/* The notifier does not escalate a route with a daily summary. */}
      {route.summary_at === undefined && (
        <>
          {slot('wait')}
          {step !== undefined && sentence.wait !== CUSTOM_VALUE_OPTION && (
            <>
              {description.usesAudience(step.channels) && (
                <>
                  {' '}
                  {t.routes.to} {slot('next')}
                </>
              )}
              {(step.channels !== undefined || !description.usesAudience()) &&
                ` ${t.routes.by} ${description.channels(step.channels)}`}
            </>
          )}
          {step !== undefined && `, ${t.routes.unlessAcknowledged}`}.{' '}
        </>
      )}
      {description.notes().join(' ')}
    </>
  );
}

type Options = readonly (readonly [value: string, text: string])[];

interface SlotProps {
  readonly part: RouteFormField;
  readonly value: string;
  readonly isNew: boolean;
  readonly options: Options;
  readonly disabled: boolean;
  readonly change: (value: string) => void;
}

/** A `<select>` cannot wrap, and a longer label would be cut off on a phone. */
const MAX_SELECT_LENGTH = 26;

function Slot({ part, value, isNew, options, disabled, change }: SlotProps) {
  const t = texts.value.routes;
  const label = options.find(([option]) => option === value)?.[1] ?? '';
  const isLong = label.length > MAX_SELECT_LENGTH;
  return (
    <>
      {isLong && <b class={`slot-text${isNew ? ' new' : ''}`}>{label}</b>}
      {!(isLong && disabled) && (
        <select
          class={`slot${isLong ? ' compact' : isNew ? ' new' : ''}`}
          aria-label={t.parts[part]}
          value={value}
          disabled={disabled}
          onChange={(event) => change(event.currentTarget.value)}
        >
          {options.map(([option, text]) => (
            <option key={option} value={option}>
              {text}
            </option>
          ))}
        </select>
      )}
    </>
  );
}

/** The standard options, plus the current value if it is not among them. */
function optionsOf(
  part: RouteFormField,
  route: NotificationRoute,
  description: RouteFormatter,
  choices: RouteEditorChoices,
  t: Texts,
): Options {
  const standard = standardOptions(part, route, description, choices, t);
  const value = toRouteFormValues(route)[part];
  if (standard.some(([option]) => option === value)) return standard;
  return [...standard, [value, currentLabel(part, value, route, description, t)]];
}

function currentLabel(
  part: RouteFormField,
  value: string,
  route: NotificationRoute,
  description: RouteFormatter,
  t: Texts,
): string {
  const [step] = route.escalation;
  switch (part) {
    case 'severity':
      return description.filter();
    case 'zone':
      return description.zones();
    case 'hours':
      return description.schedule();
    case 'who':
      return description.audience(route.to);
    case 'by':
      return description.channels();
    case 'wait':
      return value === CUSTOM_VALUE_OPTION ? description.escalation() : waitLabel(step?.after_s ?? 0, description, t);
    case 'next':
      return description.audience(step?.to ?? EMPTY_AUDIENCE, step?.channels);
  }
}

const EMPTY_AUDIENCE: NotificationRoute['to'] = { people: [], roles: [] };

const waitLabel = (seconds: number, description: RouteFormatter, { routes }: Texts): string =>
  routes.escalate(routes.escalationDelay(description.duration(seconds)));

function standardOptions(
  part: RouteFormField,
  route: NotificationRoute,
  description: RouteFormatter,
  { channels, zones, people }: RouteEditorChoices,
  t: Texts,
): Options {
  const { routes } = t;
  switch (part) {
    case 'severity':
      return [
        ...(showsSeismic.value || route.kinds !== undefined ? [[EARTHQUAKES_ONLY_OPTION, routes.quakes] as const] : []),
        ...(['Extreme', 'Severe', 'Moderate', 'Minor'] as const).map(
          (severity) => [severity, routes.above(t.severity[severity])] as const,
        ),
        ['', routes.every],
      ];
    case 'zone':
      return [['', routes.allZones], ...zones.map((zone) => [zone.id, zoneLabelOf(zone)] as const)];
    case 'hours':
      return [
        ['', routes.anyHour],
        ['day', routes.dayShift],
        ['night', routes.nightShift],
      ];
    case 'who':
    case 'next':
      return [
        ...(['viewer', 'operator', 'admin'] as const).map((role) => [role, routes.roles[role]] as const),
        ...people.map(({ handle, name }) => [`@${handle}`, name || handle] as const),
        ['', description.audience(EMPTY_AUDIENCE, part === 'next' ? route.escalation[0]?.channels : undefined)],
      ];
    case 'by':
      return channels.map(({ id }) => [id, description.channels([id])]);
    case 'wait':
      return [
        ['', routes.noEscalation],
        ...ESCALATION_DELAYS_MIN.map((minutes) => [String(minutes), waitLabel(minutes * 60, description, t)] as const),
      ];
  }
}
