import { computed, effect } from '@preact/signals';
import { render } from 'preact';
import { assess } from '../../core/place-warning/assess.ts';
import { createAlarm, isAlarmMode } from './live/alarm.ts';
import { openLiveFeed } from './live/feed.ts';
import { createPush } from './live/push.ts';
import { openStream } from './live/stream.ts';
import { followReleases } from './release/follow-releases.ts';
import { isEarthquakeRecent } from './release/reload-safety.ts';
import { UpdateNotice } from './release/update-notice.tsx';
import { App } from './screens/app.tsx';
import { Embed } from './screens/embed.tsx';
import { adoptLink, language, place, preferences } from './state/choices.ts';
import { PageClock } from './state/clock.ts';
import { EarthquakeLog } from './state/earthquake-log.ts';
import { canWarn } from './state/network.ts';
import { recall } from './state/storage.ts';
import { watchStatus } from './state/watch-status.ts';
import './page.css';
import './warning.css';

const root = document.querySelector('#app');
if (root === null) throw new Error('index.html has no #app element');

effect(() => {
  document.documentElement.lang = language.value;
  document.querySelector('link[rel=manifest]')?.setAttribute('href', `/resident-${language.value}.webmanifest`);
});

if (location.pathname === '/embed') {
  const log = new EarthquakeLog();
  const status = watchStatus(log, new PageClock(0, () => undefined));
  followReleases(
    () =>
      status.isCutOff.value ||
      log.earthquakes.value.some((each) =>
        isEarthquakeRecent({ purpose: each.purpose, endsMs: assess(each, undefined).endsMs }, status.nowMs.value),
      ),
  );
  render(<Embed log={log} status={status} />, root);
} else {
  // Without a worker, as over plain HTTP, the page still works while it is online.
  if ('serviceWorker' in navigator)
    navigator.serviceWorker.register('/resident-worker.js', { scope: '/public' }).catch(() => undefined);
  void adoptLink();
  const choices = { place, language, preferences };
  const log = new EarthquakeLog(recall('earthquakes'));
  const stream = openStream(log);
  const clock = new PageClock(Number(recall('clock-offset')) || 0, stream.measuredMs);
  const feed = openLiveFeed(log, clock, choices);
  const status = watchStatus(log, clock, stream, isAlarmMode);
  const alarm = createAlarm(
    feed,
    choices,
    computed(() => canWarn(status.network.value, stream.isLive.value)),
  );
  const isBusy = computed(
    () => status.isCutOff.value || feed.earthquakes.value.some((each) => isEarthquakeRecent(each, status.nowMs.value)),
  );
  const follower = followReleases(() => isBusy.value, alarm);
  stream.isLive.subscribe((isLive) => {
    if (isLive) follower.checkSoon();
  });
  render(
    <>
      <UpdateNotice follower={follower} isBusy={isBusy} />
      <App feed={feed} alarm={alarm} push={createPush(choices)} status={status} />
    </>,
    root,
  );
}
