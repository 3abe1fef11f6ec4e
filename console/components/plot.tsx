import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface PlotProps {
  readonly label: string;
  readonly height: number | ((width: number) => number);
  /** ARIA role; use `group` if the plot contains interactive elements. */
  readonly role?: 'img' | 'group';
  /** Renders the plot in pixel coordinates on every resize, so that text is not scaled. */
  readonly children: (width: number, height: number) => ComponentChildren;
}

const MIN_WIDTH = 160;

/** Tracks the width of the element that gets the returned ref; zero until it is measured. */
export function useElementWidth() {
  const host = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const node = host.current;
    if (node === null) return undefined;
    const measure = (): void => setWidth(Math.floor(node.clientWidth));
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(node);
    return () => observer.disconnect();
  }, []);
  return [host, width] as const;
}

export function ResponsiveSvg({ label, height, role = 'img', children }: PlotProps) {
  const [host, width] = useElementWidth();
  const h = typeof height === 'function' ? height(width) : height;
  return (
    <div ref={host}>
      {width >= MIN_WIDTH && (
        <svg class="plot" role={role} aria-label={label} viewBox={`0 0 ${width} ${h}`} height={h}>
          {children(width, h)}
        </svg>
      )}
    </div>
  );
}
