import {
  dataCentresSchema,
  pastEpicentresSchema,
  positionQuerySchema,
  publicStationsQuerySchema,
  publicStationsSchema,
} from '../data-centres.ts';
import { declareEndpoints } from '../endpoint.ts';

const { viewer, operator, admin } = declareEndpoints('Places', 'global');
const reply = dataCentresSchema;

export const dataCentresApi = {
  list: viewer('GET /v1/data-centres', 'List the data centres that Telltale may contact', { scope: 'zone', reply }),
  set: admin('PUT /v1/data-centres', 'Choose the data centres that Telltale may contact', { body: reply, reply }),
  findStations: operator('GET /v1/public-stations', 'Ask the data centres for their stations near a position', {
    query: publicStationsQuerySchema,
    reply: publicStationsSchema,
  }),
  findEpicentres: operator('GET /v1/past-epicentres', 'Ask the data centres for past earthquakes near a position', {
    query: positionQuerySchema,
    reply: pastEpicentresSchema,
  }),
};
