import { UsageError } from '../usage-error.ts';
import type { DevicePlacement } from './create-device.ts';

/** Towns on the Pacific coast of Mexico, west to east. Positions are approximate, and on land on the console's map. */
const STATIONS: readonly (readonly [name: string, lat: number, lon: number])[] = [
  ['Zihuatanejo', 17.66, -101.54],
  ['San Jeronimito', 17.57, -101.34],
  ['Petatlán', 17.54, -101.27],
  ['Coyuquilla', 17.39, -101.05],
  ['Papanoa', 17.33, -101.02],
  ['San Luis de la Loma', 17.27, -100.89],
  ['Nuxco', 17.23, -100.75],
  ['Técpan', 17.22, -100.63],
  ['Tetitlán', 17.16, -100.64],
  ['San Jerónimo', 17.14, -100.47],
  ['Atoyac', 17.21, -100.43],
  ['Zacualpan', 17.11, -100.33],
  ['El Papayo', 17.05, -100.27],
  ['El Paraíso', 17.35, -100.23],
  ['Tepetixtla', 17.22, -100.12],
  ['Coyuca de Benítez', 17.01, -100.09],
  ['Bajos del Ejido', 16.97, -99.97],
  ['Acapulco Centro', 16.88, -99.9],
  ['Renacimiento', 16.91, -99.83],
  ['Puerto Marqués', 16.82, -99.82],
  ['Tres Palos', 16.84, -99.76],
  ['Kilómetro 30', 17.0, -99.78],
  ['Xaltianguis', 17.1, -99.71],
  ['Amatillo', 16.82, -99.66],
  ['Dos Arroyos', 17.02, -99.65],
  ['Lomas de Chapultepec', 16.74, -99.61],
  ['Tierra Colorada', 17.17, -99.53],
  ['El Ocotito', 17.25, -99.51],
  ['Chilpancingo', 17.55, -99.51],
  ['Mazatlán', 17.44, -99.47],
  ['Las Mesas', 17.01, -99.46],
  ['San Marcos', 16.8, -99.39],
  ['Tecoanapa', 16.99, -99.26],
  ['Las Vigas', 16.76, -99.23],
  ['Colotepec', 17.03, -99.16],
  ['Cruz Grande', 16.72, -99.12],
  ['Ayutla', 16.96, -99.1],
  ['Cuautepec', 16.75, -99.0],
  ['Copala', 16.62, -98.98],
  ['Marquelia', 16.59, -98.82],
  ['San Luis Acatlán', 16.81, -98.73],
  ['Juchitán', 16.62, -98.64],
  ['Azoyú', 16.73, -98.6],
  ['San Nicolás', 16.42, -98.52],
  ['Igualapa', 16.75, -98.48],
  ['Ometepec', 16.69, -98.41],
  ['Cuajinicuilapa', 16.47, -98.41],
  ['Xochistlahuaca', 16.79, -98.24],
  ['Cacahuatepec', 16.62, -98.16],
  ['Pinotepa Nacional', 16.34, -98.05],
];

export function placeDemoFleet(deviceCount: number): readonly DevicePlacement[] {
  if (deviceCount > STATIONS.length) {
    throw new UsageError(
      `--scenario demo has ${STATIONS.length} stations: lower --devices, or use --scenario quake for a larger fleet`,
    );
  }
  return STATIONS.slice(0, deviceCount).map(([name, lat, lon], index) => {
    const number = String(index + 1).padStart(2, '0');
    return { id: `demo-${number}`, name, site: `demo-site-${number}`, owner: `demo-owner-${number}`, lat, lon };
  });
}
