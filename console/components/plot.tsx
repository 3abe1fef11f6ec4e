import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface PlotProps {
  /** What it shows, in words. */
  readonly label: string;
  readonly height: number | ((width: number) => number);
  /** `group` for one that has something to use in it. */
  readonly role?: 'img' | 'group';
  /** Drawn anew for each width, so that text keeps its size. */
  readonly children: (width: number, height: number) => ComponentChildren;
}

const NARROWEST = 160;

export function Plot({ label, height, role = 'img', children }: PlotProps) {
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
  const h = typeof height === 'function' ? height(width) : height;
  return (
    <div ref={host}>
      {width >= NARROWEST && (
        <svg class="plot" role={role} aria-label={label} viewBox={`0 0 ${width} ${h}`} height={h}>
          {children(width, h)}
        </svg>
      )}
    </div>
  );
}
