import { writeFileSync } from 'node:fs';
import ipaddr from 'ipaddr.js';

type Value = string | number | { readonly [name: string]: Value };

const METADATA = Buffer.from('\xab\xcd\xefMaxMind.com', 'latin1');
const TYPES = { string: 2, uint32: 6, map: 7 } as const;
/** Between the tree and the data. */
const SEPARATOR_BYTES = 16;

/** Fields of the MaxMind DB format 2.0. Numbers are uint32, which readers take wherever a smaller one would do. */
function encode(value: Value): Buffer {
  if (typeof value === 'string')
    return Buffer.concat([control(TYPES.string, Buffer.byteLength(value)), Buffer.from(value)]);
  if (typeof value === 'number') {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(value);
    return Buffer.concat([control(TYPES.uint32, 4), bytes]);
  }
  const members = Object.entries(value);
  return Buffer.concat([
    control(TYPES.map, members.length),
    ...members.flatMap(([name, each]) => [encode(name), encode(each)]),
  ]);
}

function control(type: number, size: number): Buffer {
  return size < 29 ? Buffer.from([(type << 5) | size]) : Buffer.from([(type << 5) | 29, size - 29]);
}

/** A tiny MaxMind DB file of IPv4 networks (https://maxmind.github.io/MaxMind-DB/), such as `203.0.113.0/24`. */
export function writeMmdb(
  path: string,
  networks: Readonly<Record<string, { readonly country: string; readonly city?: string }>>,
): void {
  const records = Object.entries(networks).map(([network, { country, city }]): [string, Value] => [
    network,
    {
      country: { iso_code: country, names: { en: country } },
      ...(city !== undefined && { city: { names: { en: city } } }),
    },
  ]);
  writeMmdbRecords(path, Object.fromEntries(records));
}

/** Like `writeMmdb`, with records of any layout. The networks are either all IPv4 or all IPv6. */
export function writeMmdbRecords(path: string, networks: Readonly<Record<string, Value>>): void {
  const ipVersion = Object.keys(networks).some((network) => network.includes(':')) ? 6 : 4;
  // Each node has a record for the next bit 0 and one for 1: another node, or undefined for what is unknown.
  type Node = [Node | number | undefined, Node | number | undefined];
  const root: Node = [undefined, undefined];
  const nodes: Node[] = [root];
  const data: Buffer[] = [];
  let size = 0;
  for (const [network, fields] of Object.entries(networks)) {
    const [address = '', bits = '32'] = network.split('/');
    const bytes = ipaddr.parse(address).toByteArray();
    let node = root;
    for (let bit = 0; bit < Number(bits); bit += 1) {
      const side = ((bytes[bit >> 3] ?? 0) >> (7 - (bit % 8))) & 1;
      if (bit === Number(bits) - 1) node[side] = size;
      else {
        const next = node[side];
        if (Array.isArray(next)) node = next;
        else {
          const made: Node = [undefined, undefined];
          nodes.push(made);
          node[side] = made;
          node = made;
        }
      }
    }
    const record = encode(fields);
    data.push(record);
    size += record.length;
  }
  const tree = Buffer.alloc(nodes.length * 8);
  for (const [index, node] of nodes.entries()) {
    for (const [side, record] of node.entries()) {
      const value =
        record === undefined
          ? nodes.length
          : Array.isArray(record)
            ? nodes.indexOf(record)
            : nodes.length + SEPARATOR_BYTES + record;
      tree.writeUInt32BE(value, index * 8 + side * 4);
    }
  }
  const about = {
    node_count: nodes.length,
    record_size: 32,
    ip_version: ipVersion,
    database_type: 'Telltale-Test-City',
    binary_format_major_version: 2,
    binary_format_minor_version: 0,
    build_epoch: 1_700_000_000,
    description: { en: 'test' },
  };
  writeFileSync(path, Buffer.concat([tree, Buffer.alloc(SEPARATOR_BYTES), ...data, METADATA, encode(about)]));
}
