import type { RefObject } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { showPeriod } from '../../../components/period-control.tsx';
import { timeAt, type Box, type Scale } from '../../../components/timeline/scale.ts';

const MIN_DRAG_PX = 8;
const MIN_ZOOM_MS = 1000;

/**
 * Zooms to the stretch that the pointer is dragged across. Returns that stretch so far, and the handlers of the lanes.
 * @param track an element as wide as the scale
 */
export function useDragZoom(track: RefObject<HTMLElement | null>, scale: Scale) {
  const start = useRef<number | undefined>(undefined);
  const [selection, setSelection] = useState<Box>();
  const xOf = ({ clientX }: PointerEvent): number => clientX - (track.current?.getBoundingClientRect().left ?? 0);
  const selectionAt = (event: PointerEvent): Box | undefined => {
    const x = Math.min(scale.widthPx, Math.max(0, xOf(event)));
    const width = Math.abs(x - (start.current ?? x));
    return width < MIN_DRAG_PX ? undefined : { left: Math.min(x, start.current ?? x), width };
  };
  const stop = (): void => {
    start.current = undefined;
    setSelection(undefined);
  };
  const handlers = {
    onPointerDown: (event: PointerEvent): void => {
      start.current = event.button === 0 && xOf(event) >= 0 ? Math.min(scale.widthPx, xOf(event)) : undefined;
    },
    onPointerMove: (event: PointerEvent & { readonly currentTarget: HTMLElement }): void => {
      const box = event.buttons === 0 ? undefined : selectionAt(event);
      // Capturing the pointer any earlier would take the click away from a bar.
      if (box !== undefined) event.currentTarget.setPointerCapture(event.pointerId);
      setSelection(box);
    },
    onPointerUp: (event: PointerEvent): void => {
      const box = selectionAt(event);
      stop();
      if (box === undefined) return;
      const fromMs = timeAt(scale, box.left);
      showPeriod({ fromMs, toMs: Math.max(fromMs + MIN_ZOOM_MS, timeAt(scale, box.left + box.width)) });
    },
    onPointerCancel: stop,
  };
  return { selection, handlers };
}
