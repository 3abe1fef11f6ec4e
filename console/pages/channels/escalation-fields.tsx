import { useState } from 'preact/hooks';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { SelectField, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import { hasFixedRecipients, isIntegrationChannel } from './channel-traits.ts';
import { describeMinimum, MINIMUMS, RouteFormatter } from './describe-route.ts';
import { AudiencePicker, ChannelPicker } from './recipient-fields.tsx';
import type { RouteFieldProps } from './route-editor-choices.ts';

type Step = NotificationRoute['escalation'][number];

const MAX_STEPS = 10;
const STEP_S = 600;
const MAX_MINUTES = 7 * 24 * 60;

/** A step tells somebody new: the admins if the route names people, or else a channel that it does not use yet. */
function nextStep({ route, choices }: Omit<RouteFieldProps, 'change'>): Step {
  const afterS = Math.max(0, ...route.escalation.map(({ after_s: earlier }) => earlier)) + STEP_S;
  const step: Step = { after_s: afterS, to: { people: [], roles: ['admin'] } };
  if (new RouteFormatter(route, choices, texts.value).usesAudience()) return step;
  const used = [route, ...route.escalation].flatMap(({ channels = [] }) => channels);
  const unused = choices.channels.find((each) => !used.includes(each.id) && !isIntegrationChannel(each));
  if (unused === undefined) return step;
  return { ...step, channels: [unused.id], ...(hasFixedRecipients(unused) && { to: { people: [], roles: [] } }) };
}

export function EscalationFields({ route, choices, change }: RouteFieldProps) {
  const t = routeFormTexts.value.escalation;
  const { escalation: steps } = route;
  const description = new RouteFormatter(route, choices, texts.value);
  const setSteps = (escalation: Step[]): void => change({ ...route, escalation });
  const renderStep = (step: Step, index: number) => {
    const update = (fields: Partial<Step>): void => setSteps(steps.with(index, { ...step, ...fields }));
    return (
      <div key={index} class="whole-row route-part">
        <MinutesField
          label={t.after}
          seconds={step.after_s}
          minS={1}
          required
          change={(seconds = 0) => update({ after_s: seconds })}
        />
        <ChannelPicker
          label={t.channels}
          placeholder={t.sameChannels}
          hint={step.channels === undefined && !description.usesAudience() ? t.samePeople : undefined}
          channels={choices.channels}
          values={step.channels ?? []}
          onChange={(ids) => update({ channels: ids.length === 0 ? undefined : [...ids] })}
        />
        {description.usesAudience(step.channels) && (
          <AudiencePicker to={step.to} people={choices.people} change={(to) => update({ to })} />
        )}
        <button
          type="button"
          class="btn bare square"
          aria-label={t.remove}
          title={t.remove}
          onClick={() => setSteps(steps.toSpliced(index, 1))}
        >
          <Icon name="cross" />
        </button>
      </div>
    );
  };
  return (
    <fieldset>
      <legend>{t.title}</legend>
      {steps.map(renderStep)}
      {steps.length < MAX_STEPS && (
        <p class="whole-row small">
          <button type="button" class="link" onClick={() => setSteps([...steps, nextStep({ route, choices })])}>
            {t.add}
          </button>
        </p>
      )}
      <MinutesField
        label={t.remind}
        placeholder={t.noReminders}
        seconds={route.remind_every_s}
        minS={60}
        change={(seconds) => change({ ...route, remind_every_s: seconds })}
      />
      {route.remind_every_s !== undefined && <ReminderSeverityField route={route} change={change} />}
    </fieldset>
  );
}

function ReminderSeverityField({ route, change }: Omit<RouteFieldProps, 'choices'>) {
  const minimums = MINIMUMS.map((minimum) => [minimum, capitalise(describeMinimum(minimum, texts.value))] as const);
  return (
    <SelectField
      label={routeFormTexts.value.escalation.remindOf}
      value={MINIMUMS.find((each) => each === route.remind_min_severity) ?? ''}
      options={[['', capitalise(texts.value.routes.every)], ...minimums]}
      onValueChange={(value) => change({ ...route, remind_min_severity: MINIMUMS.find((each) => each === value) })}
    />
  );
}

interface MinutesProps {
  readonly label: string;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly minS: number;
  /** Undefined for an empty field. */
  readonly seconds: number | undefined;
  readonly change: (seconds: number | undefined) => void;
}

const toSeconds = (minutes: string): number | undefined =>
  minutes === '' ? undefined : Math.round(Number(minutes) * 60);

function MinutesField({ seconds, minS, change, ...props }: MinutesProps) {
  // What was typed stays while it means the same, so that "1." can become "1.5".
  const [typed, setTyped] = useState('');
  const stored = seconds === undefined ? '' : String(Number((seconds / 60).toFixed(2)));
  const isOutOfRange = seconds !== undefined && (seconds < minS || seconds > MAX_MINUTES * 60);
  return (
    <TextField
      {...props}
      type="number"
      step="any"
      inputMode="decimal"
      value={(toSeconds(typed) ?? 0) === (seconds ?? 0) ? typed : stored}
      error={isOutOfRange ? routeFormTexts.value.escalation.range : undefined}
      onValueChange={(text) => {
        setTyped(text);
        change(toSeconds(text));
      }}
    />
  );
}
