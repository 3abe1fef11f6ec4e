import { useState } from 'preact/hooks';
import { z } from 'zod';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { mutesAt, muteWindowSchema } from '../../../core/detection/rules/active-hours.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { SelectField, TextField, type SelectOption } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { getFormText } from '../../format/form-data.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

const LENGTHS_S = [3600, 4 * 3600, 8 * 3600, 86_400, 7 * 86_400];
const CUSTOM = 'custom';
/** `now` ticks once a second, so a mute that has just been added can seem to start in the future. */
const CLOCK_MARGIN_MS = 5000;

/** When a rule's current mutes end, and how many devices they cover unless they cover all. */
function currentMuteOf({ definition }: RuleResource, nowMs: number) {
  const started = (z.array(ignoringUnknownFields(muteWindowSchema)).safeParse(definition['mutes']).data ?? []).flatMap(
    ({ from, ...mute }) => (from === undefined || Date.parse(from) <= nowMs + CLOCK_MARGIN_MS ? [mute] : []),
  );
  const forAll = mutesAt(started, undefined, nowMs);
  const current = forAll.length > 0 ? forAll : started.filter(({ until }) => Date.parse(until) > nowMs);
  if (current.length === 0) return undefined;
  return {
    untilMs: Math.max(...current.map(({ until }) => Date.parse(until))),
    devices: forAll.length > 0 ? undefined : new Set(current.flatMap(({ devices = [] }) => devices)).size,
  };
}

export function MuteStatus({ rule }: { readonly rule: RuleResource }) {
  const t = ruleFormTexts.value.mute;
  const mute = currentMuteOf(rule, now.value);
  if (mute === undefined) return null;
  const time = formatDateTime(mute.untilMs, userLocale.value, now.value);
  return (
    <span class="muted-until">
      <Icon name="clock" /> {mute.devices === undefined ? t.mutedUntil(time) : t.devicesMutedUntil(mute.devices, time)}
    </span>
  );
}

interface Props {
  readonly rule: RuleResource;
  /** The site or device of a limit, whose title is shared with its exceptions. */
  readonly target?: string | undefined;
  readonly onChanged: () => Promise<void> | void;
}

export function MuteButtons({ rule, target, onChanged }: Props) {
  const t = ruleFormTexts.value.mute;
  const name = [ruleTitleOf(rule.headline), target].filter(Boolean).join(' · ');
  const current = currentMuteOf(rule, now.value);
  const mute = async (form: FormData): Promise<void> => {
    const length = getFormText(form, 'length');
    const forS = length === CUSTOM ? (Date.parse(getFormText(form, 'until')) - now.peek()) / 1000 : Number(length);
    if (!(forS > 0)) throw new Error(t.past);
    await callApi(rulesApi.mute, { params: { id: rule.id }, body: { for_s: forS } });
    await onChanged();
  };
  const unmute = withErrorToast(async () => {
    await callApi(rulesApi.unmute, { params: { id: rule.id } });
    await onChanged();
  });
  return (
    <>
      {current !== undefined && (
        <button class="btn" aria-label={t.unmuteNamed(name)} onClick={() => void unmute()}>
          {t.unmute}
        </button>
      )}
      {(current === undefined || current.devices !== undefined) && (
        <ConfirmButton
          label={t.button}
          aria-label={t.named(name)}
          title={t.title(name)}
          hint={t.hint}
          submitLabel={t.confirm}
          onSubmit={mute}
        >
          <MuteLength />
        </ConfirmButton>
      )}
    </>
  );
}

function MuteLength() {
  const t = ruleFormTexts.value.mute;
  const [length, setLength] = useState(String(LENGTHS_S[0]));
  const options = LENGTHS_S.map((seconds): SelectOption => [seconds, texts.value.span(roundDuration(seconds))]);
  return (
    <>
      <SelectField
        label={t.length}
        name="length"
        value={length}
        options={[...options, [CUSTOM, t.custom]]}
        onValueChange={setLength}
      />
      {length === CUSTOM && (
        <TextField label={t.until} hint={userLocale.value.timeZone} name="until" type="datetime-local" required />
      )}
    </>
  );
}
