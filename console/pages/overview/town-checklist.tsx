import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { publicPageSettingsApi } from '../../../contracts/api/endpoints/public-page-settings.ts';
import type { TownSetup } from '../../../contracts/api/overview.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Form, SelectField, TextField } from '../../components/form.tsx';
import { isPublicAddress, PRINTED_POSTER_KEY } from '../../format/public-address.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { setupTexts } from '../../i18n/setup.ts';
import { texts } from '../../i18n/texts.ts';
import { monitors, showsSeismic } from '../../live/overview.ts';
import { Checklist, Step, storedFlag, townDismissal } from './checklist.tsx';

const progress = signal<TownSetup | undefined>(undefined);
const { flag: isSirenSkipped, set: skipSiren } = storedFlag('telltale-no-siren');
const { flag: isDismissed, set: dismiss } = townDismissal;
const isTownOffered = computed(() => showsSeismic.value && !isDismissed.value);

/** It replaces the general checklist if earthquakes are monitored, a town is planned or earthquakes are detected. */
export const isTownShown = computed(() => {
  const { town, stations } = progress.value ?? {};
  if (!isTownOffered.value || stations === undefined) return false;
  return monitors.value === 'earthquakes' || town !== null || stations !== 'off';
});

export const useTownSetup = (isAdmin: boolean) =>
  useResource(
    isAdmin && isTownOffered.value ? 'town' : undefined,
    async (signal) => (progress.value = await callApi(overviewApi.getTown, { signal })),
    5000,
  );

const loadDetection = () => import('../rules/enable-detection.ts');
const loadActions = () => import('./town-actions.ts');

export function TownChecklist({ onChange }: { readonly onChange: () => void }) {
  const t = overviewTexts.value.town;
  const page = useApi(publicPageSettingsApi.get).data.value;
  const { town, stations = 'off', siren = 'todo', has_drill: hasDrill } = progress.value ?? {};
  const hasAddress = isPublicAddress(page?.url);
  const isSkipped = siren === 'todo' && isSirenSkipped.value;
  const done = {
    town: Boolean(town?.zone),
    stations: stations === 'done',
    siren: siren === 'done' || isSkipped,
    address: hasAddress && page?.mode === 'on',
    poster: hasAddress && localStorage.getItem(PRINTED_POSTER_KEY) === page?.url,
    drill: hasDrill === true,
  };
  const count = Object.values(done).filter(Boolean).length;
  // Health reports later problems.
  useEffect(() => {
    if (count === 6) dismiss();
  }, [count]);
  const step = (name: keyof typeof done, hint: string, doneHint?: string) =>
    done[name]
      ? { title: t.titles[name], state: 'done', hint: doneHint }
      : { title: t.titles[name], state: 'todo', hint };
  return (
    <Checklist title={setupTexts.value.town} done={count} total={6} onDismiss={dismiss}>
      <Step {...step('town', t.town, town?.name)} href="/plan" />
      <Step {...step('stations', stations === 'done' ? '' : t.stations[stations])} href={pageForStations(stations)}>
        {stations === 'off' && (
          <Form onSubmit={async () => (await loadDetection()).enableDetection().then(onChange)}>
            <button class="btn">{t.enable}</button>
          </Form>
        )}
      </Step>
      <Step {...step('siren', siren === 'failing' ? t.sirenFails : t.siren, isSkipped ? t.skipped : undefined)}>
        {town?.zone && siren === 'todo' && (
          <div class="toolbar">
            <ConfirmButton
              label={t.addRelay}
              title={t.addRelay}
              hint={t.relayHint}
              submitLabel={texts.value.channels.save}
              onSubmit={async (form) => (await loadActions()).connectSiren(form, town.zone ?? '').then(onChange)}
            >
              <SelectField
                label={t.relay}
                name="preset"
                options={[
                  ['shelly', 'Shelly'],
                  ['tasmota', 'Tasmota'],
                ]}
              />
              <TextField label="URL" hint={texts.value.channels.relayHint} name="url" type="url" required />
            </ConfirmButton>
            <button class="link" onClick={skipSiren}>
              {t.skip}
            </button>
          </div>
        )}
      </Step>
      <Step
        {...step('address', hasAddress ? t.switchOn : t.address)}
        href={hasAddress ? '/settings/public-page' : '/manual/earthquake-network.html#4-get-a-public-address'}
      />
      <Step {...step('poster', t.poster)} href="/settings/public-page" />
      <Step
        {...step('drill', page?.mode === 'off' ? `${t.drill} ${t.drillNeedsPage}` : t.drill)}
        href="/drills#public"
      />
    </Checklist>
  );
}

/** The page on which the stations' step is completed. */
function pageForStations(stations: TownSetup['stations']): string {
  if (stations === 'untrusted') return '/gateways';
  return stations === 'stopped' ? '/devices' : '/plan';
}
