import type { FunctionComponent, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.ts';
import { WaitingPage } from '../components/loaded.tsx';
import { LoadFailure } from '../components/trouble.tsx';

export interface LazyComponent<Props extends object> extends FunctionComponent<Props> {
  /** Begins to load it, before anybody sees it. */
  readonly preload: () => void;
}

/**
 * A page, or a part of one, that is loaded when somebody goes there.
 *
 * @param wait what is there meanwhile; a whole page says so itself
 */
export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
  wait?: () => JSX.Element,
): LazyComponent<Props> {
  let loaded: FunctionComponent<Props> | undefined;
  const Lazy = (props: Props): JSX.Element => {
    const [hasFailed, setFailed] = useState(false);
    const [, show] = useState(false);
    useEffect(() => {
      if (loaded !== undefined) return;
      load().then(
        (component) => {
          loaded = component;
          show(true);
        },
        () => setFailed(true),
      );
    }, []);
    const Component = loaded;
    if (Component !== undefined) return <Component {...props} />;
    const error = hasFailed ? new ApiError(undefined) : undefined;
    const reload = (): void => location.reload();
    if (wait === undefined) return <WaitingPage error={error} reload={reload} />;
    return hasFailed ? <LoadFailure error={error} reload={reload} /> : wait();
  };
  return Object.assign(Lazy, { preload: () => void load().catch(() => undefined) });
}
