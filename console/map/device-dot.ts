import type { DeviceState } from '../../contracts/api/devices.ts';
import { appendSvg } from './svg.ts';

/** Draws a device marker: filled if online, half filled if late, hollow if offline, struck through if disabled. */
export function drawDevice(svg: Element, state: DeviceState, x: number, y: number): void {
  const dot = appendSvg(svg, 'g', { transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` });
  const stroke = `var(--${state})`;
  switch (state) {
    case 'online':
      appendSvg(dot, 'circle', { r: 4, fill: stroke, stroke: 'var(--land)', 'stroke-width': 1.5 });
      break;
    case 'late':
      appendSvg(dot, 'circle', { r: 4.5, fill: 'var(--land)', stroke, 'stroke-width': 2 });
      appendSvg(dot, 'path', { d: 'M0-4.5a4.5 4.5 0 0 1 0 9z', fill: stroke });
      break;
    case 'silent':
      appendSvg(dot, 'circle', { r: 5, fill: 'var(--land)', stroke, 'stroke-width': 2 });
      break;
    case 'disabled':
      appendSvg(dot, 'circle', { r: 4.5, fill: 'var(--land)', stroke, 'stroke-width': 1.5 });
      appendSvg(dot, 'path', { d: 'M-3 3 3-3', stroke, 'stroke-width': 1.5 });
  }
}
