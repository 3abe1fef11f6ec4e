import type { ReadonlySignal } from '@preact/signals';
import { texts } from '../state/choices.ts';
import type { ReleaseFollower } from './release-follower.ts';
import './update-notice.css';

interface Props {
  readonly follower: ReleaseFollower;
  readonly isBusy: ReadonlySignal<boolean>;
}

export function UpdateNotice({ follower, isBusy }: Props) {
  if (!follower.needsTap.value || isBusy.value) return null;
  const t = texts.value.update;
  return (
    <aside class="update">
      <p role="status">
        <b>{t.title}</b> {t.hint}
      </p>
      <button class="button" onClick={() => void follower.accept()}>
        {t.button}
      </button>
    </aside>
  );
}
