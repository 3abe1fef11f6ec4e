/** A polygon vertex in GeoJSON order. */
export type Vertex = readonly [lon: number, lat: number];

const DIGITS = 5;

/** Formats vertices one per line (`-98.40000 16.70000`), for editing a zone without the map. */
export function formatVertices(corners: readonly Vertex[]): string {
  return corners.map((corner) => corner.map((degrees) => degrees.toFixed(DIGITS)).join(' ')).join('\n');
}

/** Parses one vertex per line; undefined if any line is not a pair of numbers. */
export function parseVertices(text: string): readonly Vertex[] | undefined {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const corners = lines.map((line) =>
    line
      .trim()
      .split(/[\s;]+/)
      .map(Number),
  );
  return corners.every((pair): pair is [number, number] => pair.length === 2 && pair.every(Number.isFinite))
    ? corners
    : undefined;
}

/** Closes the vertices into a GeoJSON ring by repeating the first. */
export function toClosedRing(corners: readonly Vertex[]): [number, number][] {
  return [...corners, ...corners.slice(0, 1)].map(([lon, lat]) => [lon, lat]);
}
