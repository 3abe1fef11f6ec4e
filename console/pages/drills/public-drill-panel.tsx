import { useEffect, useState } from 'preact/hooks';
import type { PublicDrillPlan } from '../../../contracts/api/drills.ts';
import { publicDrillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import type { NewExercise } from '../../../contracts/operations/drills.ts';
import { DRILL_COUNTDOWN_S } from '../../../core/residents/audience.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl } from '../../app/router.ts';
import { DateTime } from '../../components/badges.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, Form, SelectField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import { ExerciseDialog } from './exercise-dialog.tsx';
import { PageOffNotice } from './page-off-notice.tsx';

const REFRESH_INTERVAL_MS = 10_000;
const MAX_LISTED = 5;

export function PublicDrillPanel() {
  const t = publicDrillTexts.value;
  const drills = useApi(publicDrillsApi.list, { intervalMs: REFRESH_INTERVAL_MS });
  const places = useApi(placesApi.list, { query: { limit: 200 } }).data.value?.items.filter(({ named }) => named) ?? [];
  const [chosen, setChosen] = useState<string>();
  const [plan, setPlan] = useState<PublicDrillPlan>();
  const [isChoosing, setChoosing] = useState(/\b(alert|magnitude)=/.test(currentUrl.value.search));
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes > 0) drills.refresh();
  }, [changes]);
  const placeId = chosen ?? places[0]?.id ?? '';
  const where = placeId === '' ? {} : { place: placeId };
  const items = drills.data.value?.items ?? [];
  const loadPlan = () => callApi(publicDrillsApi.plan, { query: where });
  const refreshPlan = async (): Promise<void> => {
    const loaded = await loadPlan();
    // The dialog may have been closed meanwhile.
    setPlan((shown) => shown && loaded);
  };
  const start = async (form: FormData, earthquake?: NewExercise): Promise<void> => {
    const body = { ...where, earthquake, time_zone: userLocale.value.timeZone, at_night: form.has('at_night') };
    await callApi(publicDrillsApi.start, { body }).finally(drills.reload);
  };
  return (
    <Panel title={t.title}>
      {items[0]?.state === 'running' ? (
        <Form key="end" class="body start" onSubmit={() => callApi(publicDrillsApi.end).finally(drills.reload)}>
          <button class="btn main">{items[0].exercise ? t.endExercise : t.end}</button>
        </Form>
      ) : (
        <Form class="body start" onSubmit={async () => setPlan(await loadPlan())}>
          <p class="soft">{t.hint(DRILL_COUNTDOWN_S)}</p>
          <SelectField
            label={t.place}
            value={placeId}
            options={[...places.map(({ id, name }) => [id, name] as const), ['', t.centre]]}
            onValueChange={setChosen}
          />
          <button class="btn">{t.review}</button>
          <button type="button" class="btn" onClick={() => setChoosing(true)}>
            {t.play}…
          </button>
        </Form>
      )}
      {items.length > 0 && (
        <ul class="body public-drills">
          {items.slice(0, MAX_LISTED).map(({ id, state, starts_at: at, exercise }) => (
            <li key={id}>
              <a href={`/alerts/${id}/report`}>
                {exercise && `${t.exercise}: `}
                {t.states[state]}
              </a>{' '}
              <DateTime at={at} />
            </li>
          ))}
        </ul>
      )}
      {isChoosing && <ExerciseDialog onPlay={start} onClose={() => setChoosing(false)} />}
      {plan !== undefined && (
        <Dialog title={t.confirmTitle} submitLabel={t.start} onSubmit={start} onClose={() => setPlan(undefined)}>
          <Reach plan={plan} />
          <PageOffNotice onSwitched={refreshPlan} />
          <Checkbox label={texts.value.drills.atNight} name="at_night" />
        </Dialog>
      )}
    </Panel>
  );
}

function Reach({ plan }: { readonly plan: PublicDrillPlan }) {
  const t = publicDrillTexts.value;
  const reached = [
    ...(plan.page ? [t.page, t.push(plan.push_subscribers)] : []),
    t.email(plan.email_subscribers),
    ...plan.routes.map(({ name, channels }) => t.route(name, channels.map((each) => each.name).join(', '))),
  ];
  return (
    <>
      <p>{t.reaches}</p>
      <ul class="reach">
        {reached.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      {plan.routes.length === 0 && <p>{t.noRoutes}</p>}
    </>
  );
}
