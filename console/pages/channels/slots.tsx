import type { Route } from '../../../contracts/operations/routes.ts';
import { texts, type Texts } from '../../texts/texts.ts';
import type { Choices } from './choices.ts';
import { OTHER, QUAKES, readSentence, WAITS_MIN, type Part } from './sentence.ts';

interface SlotsProps {
  readonly route: Route;
  readonly saved: Route;
  readonly choices: Choices;
  readonly disabled: boolean;
  readonly change: (part: Part, value: string) => void;
}

/** A route as a sentence, each part of which is changed where it stands. */
export function Slots({ route, saved, choices, disabled, change }: SlotsProps) {
  const t = texts.value;
  const [sentence, before] = [readSentence(route), readSentence(saved)];
  const slot = (part: Part) => (
    <Slot
      part={part}
      disabled={disabled}
      value={sentence[part]}
      isNew={sentence[part] !== before[part]}
      options={optionsOf(part, route, choices, t)}
      change={(value) => change(part, value)}
    />
  );
  return (
    <>
      {slot('severity')} {t.routes.in} {slot('zone')}, {slot('hours')}
      {t.routes.to} {slot('who')} {t.routes.by} {slot('by')}
      {route.summary_at !== undefined && t.routes.daily(route.summary_at)}
      {t.routes.after} {slot('wait')}
      {sentence.wait !== '' && (
        <>
          {' '}
          {t.routes.withoutAnswer} {slot('next')}
        </>
      )}
      .
    </>
  );
}

type Options = readonly (readonly [value: string, text: string])[];

interface SlotProps {
  readonly part: Part;
  readonly value: string;
  readonly isNew: boolean;
  readonly options: Options;
  readonly disabled: boolean;
  readonly change: (value: string) => void;
}

function Slot({ part, value, isNew, options, disabled, change }: SlotProps) {
  const t = texts.value.routes;
  return (
    <select
      class={`slot${isNew ? ' new' : ''}`}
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
  );
}

/** With what it is now, where that is none of the usual ones. */
function optionsOf(part: Part, route: Route, choices: Choices, t: Texts): Options {
  const usual = usualOptions(part, choices, t);
  const value = readSentence(route)[part];
  if (usual.some(([option]) => option === value)) return usual;
  if (part === 'wait' && value !== OTHER) return [...usual, [value, t.routes.minutes(Number(value))]];
  const names = value === OTHER ? severalOf(part, route, choices, t) : [value.replace(/^@/, '')];
  return [...usual, [value, names.length === 0 ? t.routes.other : t.and(names)]];
}

/** What stands together where a list has one at a time. */
function severalOf(part: Part, { rules, zones, to, channels }: Route, choices: Choices, t: Texts): readonly string[] {
  const named = (ids: readonly string[], all: readonly { readonly id: string; readonly name: string }[]) =>
    ids.map((id) => all.find((each) => each.id === id)?.name ?? id);
  switch (part) {
    case 'severity':
      return rules ?? [];
    case 'zone':
      return named(zones ?? [], choices.zones);
    case 'by':
      return named(channels, choices.channels);
    case 'who':
      return [...to.roles.map((role) => t.routes.roles[role]), ...to.people];
    default:
      return [];
  }
}

function usualOptions(part: Part, { channels, zones, people }: Choices, t: Texts): Options {
  const { routes } = t;
  switch (part) {
    case 'severity':
      return [
        [QUAKES, routes.quakes],
        ...(['Extreme', 'Severe', 'Moderate', 'Minor'] as const).map(
          (severity) => [severity, routes.above(t.severity[severity])] as const,
        ),
        ['', routes.every],
      ];
    case 'zone':
      return [['', routes.allZones], ...zones.map(({ id, name }) => [id, name] as const)];
    case 'hours':
      return [
        ['', routes.anyHour],
        ['day', routes.day],
        ['night', routes.night],
      ];
    case 'who':
    case 'next':
      return [
        ...(['viewer', 'operator', 'admin'] as const).map((role) => [role, routes.roles[role]] as const),
        ...people.map(({ handle, name }) => [`@${handle}`, name] as const),
        ['', routes.nobody],
      ];
    case 'by':
      return channels.map(({ id, name }) => [id, name]);
    case 'wait':
      return [['', routes.never], ...WAITS_MIN.map((minutes) => [String(minutes), routes.minutes(minutes)] as const)];
  }
}
