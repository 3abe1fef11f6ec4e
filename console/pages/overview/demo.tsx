import { demoApi } from '../../../contracts/api/endpoints/demo.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { demoTexts } from '../../i18n/demo.ts';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { overview } from '../../live/overview.ts';
import { RemoveDemoButton, useDemoRemoval } from './remove-demo.tsx';
import './demo.css';

const startDemoQuake = withErrorToast(async () => {
  await callApi(demoApi.startQuake);
  showToast(texts.value.now.quakeSimulated);
});

const openFridgeDoor = withErrorToast(async () => {
  await callApi(demoApi.openFridgeDoor);
  showToast(demoTexts.value.doorOpened);
});

/** One line that says that this is a demo, with what the user may do with it. */
export function DemoNotice({ platform }: { readonly platform: SystemStatus | undefined }) {
  const t = demoTexts.value;
  const { demo = null, demo_state: state } = platform ?? {};
  const { isRemoving, remove } = useDemoRemoval(state);
  if (state === 'removed' || (demo === null && state === undefined)) return null;
  const isRunning = demo !== null && !isRemoving;
  const mayOperate = hasGlobalRole('operator');
  return (
    <section class="demo-notice" aria-label={t.name}>
      <p aria-live="polite">{isRemoving ? t.removing : describeDemo(isRunning)}</p>
      {isRunning && mayOperate && (
        <button class="link" onClick={() => void openFridgeDoor()}>
          {t.openDoor}
        </button>
      )}
      {isRunning && mayOperate && demo.next_quake_at !== null && (
        <button class="link" onClick={() => void startDemoQuake()}>
          {texts.value.now.simulateQuake}
        </button>
      )}
      {!isRemoving && mayOperate && <a href="/devices#add">{t.addSensor}</a>}
      {!isRemoving && state === 'installed' && hasGlobalRole('admin') && <RemoveDemoButton onConfirm={remove} />}
    </section>
  );
}

function describeDemo(isRunning: boolean): string {
  const t = demoTexts.value;
  if (!isRunning) return t.stopped;
  return overview.value?.only_demo === true ? t.intro : t.introBesideOwn;
}

/** Map overlay that marks the data as simulated, and counts down to the next earthquake. */
export function DemoBanner({ demo }: { readonly demo: NonNullable<SystemStatus['demo']> }) {
  const t = texts.value;
  if (demo.next_quake_at === null) return null;
  const left = Math.round((Date.parse(demo.next_quake_at) - now.value) / 1000);
  return (
    <div class="over demo">
      <span class="status status-exercise">{t.status.Exercise}</span>
      <span>
        {t.now.simulated(demo.devices)}
        {left >= 0 && <span class="long">{t.now.nextQuake(countdown(left))}</span>}
      </span>
    </div>
  );
}

/** Formats seconds as `0:34`. */
function countdown(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
