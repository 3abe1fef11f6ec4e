import { useState } from 'preact/hooks';
import { publicDrillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { DRILL_COUNTDOWN_S } from '../../../core/residents/audience.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { BehindMore } from '../../components/behind-more.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, SelectField } from '../../components/form.tsx';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { ExerciseFields, readExercise } from './exercise-fields.tsx';
import { useOperatorDrill } from './operator-drill.tsx';
import { PageOffNotice } from './page-off-notice.tsx';
import { PublicDrillReach } from './public-drill-reach.tsx';

const KINDS = ['operators', 'public', 'exercise'] as const;
export type DrillKind = (typeof KINDS)[number];

interface Props {
  readonly initialKind: DrillKind;
  readonly onClose: () => void;
}

/** Starts a drill for operators, a public drill or an exercise. */
export function DrillDialog({ initialKind, onClose }: Props) {
  const t = publicDrillTexts.value;
  const { drills: shared } = texts.value;
  const mayBePublic = mayCall(publicDrillsApi.start);
  const [kind, setKind] = useState(mayBePublic ? initialKind : 'operators');
  const isPublic = kind !== 'operators';
  const operators = useOperatorDrill();
  const places = useApi(placesApi.list, { query: { limit: 200 }, enabled: isPublic });
  const named = places.data.value?.items.filter((place) => place.named) ?? [];
  const [chosenPlace, setChosenPlace] = useState<string>();
  const placeId = chosenPlace ?? named[0]?.id ?? '';
  const where = placeId === '' ? {} : { place: placeId };
  const plan = useApi(publicDrillsApi.plan, { query: where, enabled: kind === 'public' });
  const startPublic = async (form: FormData): Promise<void> => {
    const earthquake = kind === 'exercise' ? readExercise(form) : undefined;
    const body = { ...where, earthquake, time_zone: userLocale.value.timeZone, at_night: form.has('at_night') };
    await callApi(publicDrillsApi.start, { body });
  };
  const hints = { operators: shared.startHint, public: t.hint(DRILL_COUNTDOWN_S), exercise: t.playHint };
  const submitLabels = { operators: shared.send, public: t.start, exercise: t.play };
  const isPlaceKnown = places.data.value !== undefined || places.error.value !== undefined;
  // Nobody may sound a siren before they have seen whom the drill reaches.
  const isReady = { operators: true, public: isPlaceKnown && plan.current() !== undefined, exercise: isPlaceKnown };
  return (
    <Dialog
      title={shared.start}
      submitLabel={submitLabels[kind]}
      isSubmitDisabled={!isReady[kind]}
      onSubmit={isPublic ? startPublic : operators.start}
      onClose={onClose}
    >
      {mayBePublic && (
        <BehindMore unless={showsSeismic.value || initialKind !== 'operators'}>
          <SelectField
            label={t.kind}
            value={kind}
            options={KINDS.map((each) => [each, t.kinds[each]] as const)}
            onValueChange={(value) => setKind(value as DrillKind)}
          />
        </BehindMore>
      )}
      <p>{hints[kind]}</p>
      {isPublic ? (
        <SelectField
          label={t.place}
          value={placeId}
          options={[...named.map(({ id, name }) => [id, name] as const), ['', t.centre]]}
          onValueChange={setChosenPlace}
        />
      ) : (
        operators.fields
      )}
      {kind === 'exercise' && <ExerciseFields />}
      {kind === 'public' && <PublicDrillReach plan={plan} />}
      {isPublic && <PageOffNotice onSwitched={plan.reload} />}
      <Checkbox label={shared.atNight} name="at_night" />
    </Dialog>
  );
}
