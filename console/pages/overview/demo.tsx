import { demoApi } from '../../../contracts/api/endpoints/demo.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { navigate } from '../../app/router.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { Icon } from '../../components/icon.tsx';
import { demoTexts } from '../../i18n/demo.ts';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { overview } from '../../live/overview.ts';

const SENSORS_VIEW = '/#sensors';

/** Says that this is a demo, and leads to its slow sensors and to the user's own. */
export function DemoIntro() {
  const t = demoTexts.value;
  return (
    <div class="demo-intro">
      <p>{overview.value?.only_demo === true ? t.intro : t.introBesideOwn}</p>
      <a href={SENSORS_VIEW}>{t.appliances}</a>
      {hasGlobalRole('operator') && (
        <>
          <button class="btn" onClick={() => void openFridgeDoor()}>
            {t.openDoor}
          </button>
          <a href="/devices#add">{t.addSensor}</a>
        </>
      )}
    </div>
  );
}

/** Map overlay that marks the data as simulated and can start a demo earthquake. */
export function DemoBanner({ demo }: { readonly demo: NonNullable<SystemStatus['demo']> }) {
  const t = texts.value;
  const left =
    demo.next_quake_at === null ? undefined : Math.round((Date.parse(demo.next_quake_at) - now.value) / 1000);
  return (
    <div class="over demo">
      <span class="status status-exercise">{t.status.Exercise}</span>
      <span class="mid">
        {t.now.simulated(demo.devices)}
        {left !== undefined && left >= 0 && <span class="long">{t.now.nextQuake(countdown(left))}</span>}
      </span>
      {hasGlobalRole('operator') && (
        <button class="btn" onClick={() => void startDemoQuake()}>
          {t.now.simulateQuake}
        </button>
      )}
    </div>
  );
}

/** The list equivalent of `DemoBanner`, for phones, where the map has no room for it. */
export function DemoRow({ demo }: { readonly demo: NonNullable<SystemStatus['demo']> }) {
  const t = texts.value;
  return (
    <div class="row exercise striped demo-row">
      <Icon name="severe-o" />
      <h3>
        <span class="status status-exercise">{t.status.Exercise}</span> {t.now.simulated(demo.devices)}
      </h3>
      {hasGlobalRole('operator') && (
        <button class="act link" onClick={() => void startDemoQuake()}>
          {t.now.simulateQuake}
        </button>
      )}
    </div>
  );
}

async function startDemoQuake(): Promise<void> {
  try {
    await callApi(demoApi.startQuake);
    showToast(texts.value.now.quakeSimulated);
  } catch (error) {
    showErrorToast(error);
  }
}

async function openFridgeDoor(): Promise<void> {
  try {
    await callApi(demoApi.openFridgeDoor);
    showToast(demoTexts.value.doorOpened);
    navigate(SENSORS_VIEW);
  } catch (error) {
    showErrorToast(error);
  }
}

/** Formats seconds as `0:34`. */
function countdown(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
