import type { FunctionComponent, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ApiError } from '../api/api-error.ts';
import { LoadingPage, LoadFailure } from '../components/async-content.tsx';

export interface LazyComponent<Props extends object> extends FunctionComponent<Props> {
  /** Starts loading the component's code before it is rendered. */
  readonly preload: () => void;
}

/**
 * Wraps a component whose code is loaded on first render.
 * @param fallback rendered while loading; defaults to a full-page placeholder
 */
export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
  fallback?: () => JSX.Element,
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
    if (fallback === undefined) return <LoadingPage error={error} reload={reload} />;
    return hasFailed ? <LoadFailure error={error} reload={reload} /> : fallback();
  };
  return Object.assign(Lazy, { preload: () => void load().catch(() => undefined) });
}
