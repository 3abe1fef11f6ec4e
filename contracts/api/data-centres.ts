import { z } from 'zod';
import { geoJsonPointSchema, singleLineSchema, timestampSchema } from './common.ts';

const MAX_DATA_CENTRES = 8;
export const SEARCH_RADIUS_KM = 300;

export const dataCentreSchema = z.strictObject({
  name: singleLineSchema(60),
  /** The part of its address before `/fdsnws`. It is shown in commands, so it has no characters that a shell reads. */
  url: z
    .string()
    .trim()
    .max(200)
    .regex(/^https?:\/\/[\w.-]+(:\d+)?(\/[\w./-]*)?$/, 'must be an address such as https://service.earthscope.org')
    .refine((text) => URL.canParse(text), 'must have a valid host and port'),
  /** Whether it is asked for stations and waveforms. */
  stations: z.boolean().default(true),
  /** Whether it is asked for earthquakes. */
  catalogue: z.boolean().default(true),
  /** Its live feed, which only a gateway contacts. */
  seedlink: z
    .string()
    .trim()
    .max(200)
    .regex(/^(seedlinks?:\/\/)?\w[\w.-]*(:\d+)?$/, 'must be a host, such as rtserve.earthscope.org:18000')
    .nullable()
    .default(null),
});
export type DataCentre = z.infer<typeof dataCentreSchema>;

export const dataCentresSchema = z.strictObject({
  items: z
    .array(dataCentreSchema)
    .max(MAX_DATA_CENTRES)
    .refine((items) => new Set(items.map(({ url }) => url)).size === items.length, 'must not list an address twice'),
});

const known = (name: string, host: string, seedlink: string | null, catalogue = true): DataCentre => {
  return { name, url: `https://${host}`, stations: seedlink !== null, catalogue, seedlink };
};

/** Suggestions. None is contacted until an admin chooses it. */
export const KNOWN_DATA_CENTRES: readonly DataCentre[] = [
  known('EarthScope', 'service.earthscope.org', 'seedlinks://rtserve.earthscope.org', false),
  known('GEOFON', 'geofon.gfz.de', 'geofon.gfz.de'),
  known('GeoNet', 'service.geonet.org.nz', 'link.geonet.org.nz'),
  known('Epos-France', 'seisdata.epos-france.fr', 'rtserve.resif.fr', false),
  known('USGS', 'earthquake.usgs.gov', null),
  known('EMSC', 'www.seismicportal.eu', null),
  known('INGV', 'webservices.ingv.it', null),
];

export const positionQuerySchema = z.object({
  lat: z.coerce.number().min(-85).max(85),
  lon: z.coerce.number().min(-180).max(180),
});

export const publicStationsQuerySchema = positionQuerySchema.extend({
  radius_km: z.coerce.number().min(1).max(SEARCH_RADIUS_KM).default(SEARCH_RADIUS_KM),
});

export const publicStationsSchema = z.object({
  /** Nearest first. Where there are too many, they are thinned out, more so at a distance. */
  items: z.array(
    z.object({
      /** `NET.STA` */
      id: z.string(),
      position: geoJsonPointSchema,
      distance_km: z.number(),
      quantity: z.enum(['acceleration', 'velocity']),
      rate_hz: z.number(),
      delay_s: z.number(),
      /** A gateway has heard the station. Otherwise the delay is assumed, and the station may have no live feed. */
      delay_measured: z.boolean(),
      /** The `url` of the data centre that lists it. */
      centre: z.string(),
    }),
  ),
  /** Stations found, including those that are left out. */
  total: z.int(),
  /** One sentence for each data centre that could not be asked. */
  problems: z.array(z.string()),
});
export type PublicStations = z.infer<typeof publicStationsSchema>;

export const pastEpicentresSchema = z.object({
  /** Up to ten, at least 10 km apart, strongest expected shaking first. Of magnitude 4 or more, since 2010, within 300 km. */
  items: z.array(
    z.object({
      id: z.string(),
      time: timestampSchema,
      magnitude: z.number(),
      /** As the catalogue names it; may be empty. */
      region: z.string(),
      position: geoJsonPointSchema,
      distance_km: z.number(),
    }),
  ),
  /** One sentence for each catalogue that could not be read completely. */
  problems: z.array(z.string()),
});
export type PastEpicentres = z.infer<typeof pastEpicentresSchema>;
