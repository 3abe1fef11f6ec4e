import { useState } from 'preact/hooks';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { drillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { callApi } from '../../api/api.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { ParticipantPicker, toRecipients } from './participant-picker.tsx';

/** The fields of a drill for operators, and the function that starts it from their form. */
export function useOperatorDrill() {
  const t = texts.value.drills;
  const linkedPeople = currentUrl.value.searchParams.get('people') ?? '';
  const [participants, setParticipants] = useState<readonly string[]>(linkedPeople.split(/[\s,]+/).filter(Boolean));
  const start = async (form: FormData): Promise<void> => {
    const text = (name: string): string => getFormText(form, name).trim();
    const { items } = await callApi(channelsApi.list, { query: { limit: 2000 } });
    const channels = items.filter(({ kind }) => kind === 'email' || kind === 'push').map(({ id }) => id);
    if (channels.length === 0) throw new Error(t.needsChannel);
    const body = {
      name: text('name'),
      to: toRecipients(participants),
      channels,
      time_zone: userLocale.value.timeZone,
      ...(text('at') !== '' && { at: text('at') }),
      at_night: form.has('at_night'),
    };
    const { id } = await callApi(drillsApi.start, { body });
    navigate(`/drills/${id}`);
  };
  const fields = (
    <>
      <TextField label={t.name} name="name" required maxLength={100} defaultValue={t.defaultName} />
      <ParticipantPicker values={participants} onChange={setParticipants} />
      <TextField label={t.when} hint={t.whenHint} name="at" type="datetime-local" />
    </>
  );
  return { fields, start };
}
