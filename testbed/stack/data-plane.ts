import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../contracts/services.ts';

/** The services that readings and alerts pass through. */
export const DATA_PLANE_SERVICES: readonly ServiceName[] = SERVICE_NAMES.filter(
  (name) => SERVICES[name].plane === 'data',
);
