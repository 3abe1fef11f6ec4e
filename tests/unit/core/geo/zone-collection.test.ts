import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseZoneCollection } from '../../../../core/geo/zone-collection.ts';

type Ring = readonly (readonly unknown[])[];
const RING: Ring = [
  [0, 0],
  [1, 0],
  [1, 1],
  [0, 0],
];

const feature = (changes: object = {}, rings: readonly unknown[] = [RING]): object => ({
  type: 'Feature',
  id: 'harbour',
  properties: { name: 'The harbour' },
  geometry: { type: 'Polygon', coordinates: rings },
  ...changes,
});

const problemsOf = (input: unknown): readonly string[] => {
  const parsed = parseZoneCollection(input);
  return parsed.ok ? [] : parsed.error;
};

test('a Feature and a FeatureCollection of polygons are zones, without altitudes', () => {
  const parsed = parseZoneCollection(
    feature({}, [
      [
        [0, 0, 7],
        [1, 0, 7],
        [1, 1, 7],
        [0, 0, 7],
      ],
    ]),
  );
  assert.deepEqual(parsed, {
    ok: true,
    value: [{ id: 'harbour', name: 'The harbour', area: { type: 'MultiPolygon', coordinates: [[RING]] } }],
  });
  const many = parseZoneCollection({
    type: 'FeatureCollection',
    features: [
      feature({ id: undefined, properties: { id: 'hill' } }),
      feature({ geometry: { type: 'MultiPolygon', coordinates: [[RING], [RING, RING]] } }),
    ],
  });
  assert.ok(many.ok);
  assert.deepEqual(
    many.value.map(({ id, name, area }) => [id, name, area.coordinates.map((rings) => rings.length)]),
    [
      ['hill', 'hill', [1]],
      ['harbour', 'The harbour', [1, 2]],
    ],
  );
});

test('each feature that is wrong is named, with what to change', () => {
  for (const [input, problem] of [
    [feature({ type: 'Other' }), /^not a GeoJSON Feature or FeatureCollection/],
    [null, /^not a GeoJSON/],
    [{ type: 'FeatureCollection', features: {} }, /^not a GeoJSON/],
    [{ type: 'FeatureCollection', features: [] }, /has no features/],
    [{ type: 'FeatureCollection', features: [7] }, /^feature 1: its "type" is not "Feature"/],
    [feature({ id: undefined }, []), /^feature 1 \("The harbour"\): no rings/],
    [
      feature({ id: '中央' }),
      /^feature 1 \("中央"\): no id can be made of "中央": give it an "id" of lowercase letters/,
    ],
    [feature({ id: undefined, properties: {} }), /^feature 1: it has neither an id nor a name: give it an "id"/],
    [feature({ crs: { properties: { name: 'EPSG:28992' } } }), /in another system, EPSG:28992: export it as WGS 84/],
    [{ type: 'Topology', objects: {} }, /^this is TopoJSON: /],
    [{ geometryType: 'esriGeometryPolygon', features: [] }, /^this is the JSON of ArcGIS: /],
    [feature({ properties: { name: 'two\nlines' } }), /"name" must be one line/],
    [feature({ geometry: null }), /geometry is missing: draw a Polygon/],
    [feature({ geometry: { type: 'LineString', coordinates: [] } }), /geometry is LineString: draw a Polygon/],
    [feature({ geometry: { type: 'MultiPolygon', coordinates: [] } }), /has no coordinates/],
    [feature({}, []), /no rings/],
    [
      feature({}, [
        [
          [0, 0],
          [1, 0],
          [0, 0],
        ],
      ]),
      /ring 1: 3 positions, and a ring has at least 4/,
    ],
    [
      feature({}, [
        RING,
        [
          [0, 0],
          [1, 0],
          [1, 1],
          [0, 1],
        ],
      ]),
      /ring 2 is open: repeat its first position/,
    ],
    [
      feature({}, [
        [
          [0, 0],
          [1, 'x'],
          [1, 1],
          [0, 0],
        ],
      ]),
      /ring 1, position 2: not \[longitude, latitude\]/,
    ],
    [
      feature({}, [
        [
          [0, 0],
          [1, NaN],
          [1, 1],
          [0, 0],
        ],
      ]),
      /position 2: not \[longitude, latitude\]/,
    ],
    [
      feature({}, [
        [
          [19, -99],
          [1, 0],
          [1, 1],
          [19, -99],
        ],
      ]),
      /latitude -99 is not from -90 to 90; longitude comes first/,
    ],
    [
      feature({}, [
        [
          [181, 0],
          [1, 0],
          [1, 1],
          [181, 0],
        ],
      ]),
      /longitude 181 is not from -180 to 180; cut the area in two/,
    ],
  ] as const) {
    const problems = problemsOf(input);
    assert.equal(problems.length, 1, JSON.stringify(input));
    assert.match(problems[0] ?? '', problem);
  }
});

test('a file with several mistakes is told all of them, also an id that two features have', () => {
  const input = { type: 'FeatureCollection', features: [feature(), feature({}, []), feature()] };
  assert.deepEqual(problemsOf(input), [
    'feature 2 ("harbour"): no rings: a polygon is a list of rings',
    'feature 3 ("harbour"): another feature has this id; give each its own',
  ]);
});

test('ids are made of what tools write, and the original is the name', () => {
  const named = (changes: object, naming = {}): unknown => {
    const parsed = parseZoneCollection(feature(changes), naming);
    return parsed.ok ? parsed.value.map(({ id, name }) => [id, name])[0] : parsed.error;
  };
  assert.deepEqual(named({ id: 'relation/1', properties: {} }), ['relation-1', 'relation/1']);
  assert.deepEqual(named({ id: 8, properties: { NAME: 'Noord' } }), ['8', 'Noord']);
  assert.deepEqual(named({ id: null, properties: { Name: 'Große Straße 5' } }), ['grosse-strasse-5', 'Große Straße 5']);
  assert.deepEqual(named({ properties: { name: 'Noord', code: 'GM0363' } }, { idProperty: 'CODE' }), [
    'gm0363',
    'Noord',
  ]);
  assert.deepEqual(named({}, { idProperty: 'code' }), ['feature 1 ("harbour"): it has no property "code"']);
  assert.deepEqual(named({ id: undefined, properties: null }, { fileName: 'Old harbour' }), [
    'old-harbour',
    'Old harbour',
  ]);
  const nameless = feature({ id: undefined, properties: null });
  const several = parseZoneCollection([feature(), nameless], { fileName: 'Old harbour' });
  assert.match(several.ok ? '' : several.error.join('\n'), /^feature 2: it has neither an id nor a name/);
});

test('a bare geometry, a collection of them and a list of features are zones too', () => {
  const polygon = { type: 'Polygon', coordinates: [RING] };
  for (const input of [
    polygon,
    { type: 'MultiPolygon', coordinates: [[RING]] },
    { type: 'GeometryCollection', geometries: [polygon] },
    [feature({ id: 'file' })],
    { type: 'FeatureCollection', name: 'file', features: [feature({ id: undefined, properties: null })] },
  ]) {
    const parsed = parseZoneCollection(input, { fileName: 'file' });
    assert.deepEqual(parsed.ok && parsed.value.map(({ id, area }) => [id, area.coordinates]), [['file', [[RING]]]]);
  }
});

test('WGS 84 under any of its names is taken, and numbers that are no degrees are named', () => {
  for (const name of ['urn:ogc:def:crs:OGC:1.3:CRS84', 'urn:ogc:def:crs:EPSG::4326', 'EPSG:4326']) {
    assert.deepEqual(
      problemsOf({ type: 'FeatureCollection', crs: { properties: { name } }, features: [feature()] }),
      [],
    );
  }
  const elsewhere = { type: 'FeatureCollection', crs: { properties: { name: 'EPSG:28992' } }, features: [feature()] };
  assert.match(problemsOf(elsewhere)[0] ?? '', /^its coordinates are in another system, EPSG:28992/);
  const metres = RING.map(([x, y]) => [Number(x) + 131_307, Number(y) + 482_947]);
  assert.match(
    problemsOf(feature({}, [metres]))[0] ?? '',
    /\[131307, 482947\] are not degrees.*ogr2ogr -t_srs EPSG:4326/,
  );
  const besideTheOrigin = RING.map(([x, y]) => [x, Number(y) + 482_947]);
  assert.match(problemsOf(feature({}, [besideTheOrigin]))[0] ?? '', /\[0, 482947\] are not degrees/);
});

test('an area across the antimeridian may count its longitudes on past 180', () => {
  const ring = RING.map(([x, y]) => [179.5 + Number(x), y]);
  const parsed = parseZoneCollection(feature({}, [ring]));
  assert.deepEqual(parsed.ok && parsed.value[0]?.area.coordinates, [[ring]]);
});

test('another coordinate system is refused on a feature and on its geometry too', () => {
  const crs = { type: 'name', properties: { name: 'urn:ogc:def:crs:EPSG:6.6:3857' } };
  for (const changes of [{ crs }, { geometry: { type: 'Polygon', coordinates: [RING], crs } }]) {
    assert.match(problemsOf([feature(changes)]).join(), /another system, EPSG:3857:/);
  }
});

test('WGS 84 is known by its code alone, as older servers write it', () => {
  const problemsWith = (code: unknown) => problemsOf(feature({ crs: { type: 'EPSG', properties: { code } } }));
  for (const code of [4326, '4326']) assert.deepEqual(problemsWith(code), []);
  for (const code of [3857, 14326]) assert.match(problemsWith(code).join(), /another system/);
});

test('a single area without a name is called as its collection is', () => {
  const features = [feature({ id: undefined, properties: {} })];
  const parsed = parseZoneCollection({ type: 'FeatureCollection', name: 'Old town', features });
  assert.ok(parsed.ok);
  assert.equal(parsed.value[0]?.id, 'old-town');
});

test('an id that is good stays as it is', () => {
  const parsed = parseZoneCollection(feature({ id: 'pier--2' }));
  assert.ok(parsed.ok);
  assert.equal(parsed.value[0]?.id, 'pier--2');
});

test('metres near the equator and a bare geometry of ArcGIS are told for what they are', () => {
  assert.match(problemsOf(feature({}, [RING.with(1, [500_000, 0])])).join(), /position 2: .* metres or feet/);
  assert.match(problemsOf({ rings: [RING], spatialReference: { wkid: 4326 } }).join(), /ArcGIS/);
});
