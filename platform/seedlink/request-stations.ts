/**
 * The handshake. Version 3 allows one unanswered command: SeisComP's server overwrites each unsent reply with the next.
 * Waiting for every reply takes six minutes for 500 stations at a round trip of 150 ms, so it is the last resort.
 */
import { REPLY_TIMEOUT_S, type SeedLinkConnection } from './seedlink-connection.ts';
import { dataCommand, isSafeChannel, selectCommand, stationCommand } from './station-commands.ts';

interface StationRequest {
  readonly station: string;
  readonly opening: string;
  /** Applied to the station that was opened last. */
  readonly details: readonly string[];
}

/** Stations as `NET.STA`. */
interface Handshake {
  /** Stations that the server refused, or of which it refused some channels. */
  readonly refused: readonly string[];
  /** Requested in batch mode, in which the server replies to nothing. */
  readonly unconfirmed: readonly string[];
}

/** `NET.STA` of `NET.STA.LOC.CHA`. */
export function stationOf(channel: string): string {
  return channel.split('.', 2).join('.');
}

/**
 * Starts the stream.
 *
 * @param sequences the last sequence number of each station to resume
 */
export async function requestStations(
  connection: SeedLinkConnection,
  channels: readonly string[],
  sequences: ReadonlyMap<string, bigint>,
): Promise<Handshake> {
  const refused = new Set(channels.filter((channel) => !isSafeChannel(channel)).map(stationOf));
  const requests = createRequests(connection.version, channels.filter(isSafeChannel), sequences);
  const rest = await requestUntilAccepted(connection, requests, refused);
  let unconfirmed: string[] = [];
  if (connection.version === 4) {
    await requestAtOnce(connection, rest, refused);
  } else if (rest.length > 0 && (await ask(connection, 'BATCH'))) {
    connection.send(rest.flatMap(commandsOf));
    unconfirmed = rest.map(({ station }) => station);
  } else {
    for (const request of rest) await requestStepByStep(connection, request, refused);
  }
  connection.send(['END']);
  return { refused: [...refused], unconfirmed };
}

/** Asks for the stations on a new connection, without starting a stream. */
export async function findRefused(connection: SeedLinkConnection, stations: readonly string[]): Promise<string[]> {
  await connection.greet();
  const refused: string[] = [];
  for (const station of stations) {
    if (!(await ask(connection, stationCommand(connection.version, station)))) refused.push(station);
  }
  return refused;
}

/**
 * A server may apply the details of a refused station to the previous one. Those that it has been sending therefore
 * come last, where no refused station's `DATA` can replace their sequence number.
 */
function createRequests(
  version: 3 | 4,
  channels: readonly string[],
  sequences: ReadonlyMap<string, bigint>,
): StationRequest[] {
  const selects = new Map<string, string[]>();
  for (const channel of channels) {
    const station = stationOf(channel);
    selects.set(station, [...(selects.get(station) ?? []), selectCommand(version, channel)]);
  }
  const requests = [...selects].map(([station, commands]) => ({
    station,
    opening: stationCommand(version, station),
    details: [...commands, dataCommand(version, sequences.get(station))],
  }));
  return requests.sort((a, b) => Number(sequences.has(a.station)) - Number(sequences.has(b.station)));
}

/** Without an accepted station, `END` would request all of the server's data. Returns the remaining requests. */
async function requestUntilAccepted(
  connection: SeedLinkConnection,
  requests: readonly StationRequest[],
  refused: Set<string>,
): Promise<StationRequest[]> {
  for (const [index, request] of requests.entries()) {
    if (await requestStepByStep(connection, request, refused)) return requests.slice(index + 1);
  }
  throw new Error('it refused every station. Check that it still offers them to this address');
}

/** Returns whether the server accepted the station, whatever it replied to the details. */
async function requestStepByStep(
  connection: SeedLinkConnection,
  { station, opening, details }: StationRequest,
  refused: Set<string>,
): Promise<boolean> {
  if (!(await ask(connection, opening))) {
    refused.add(station);
    return false;
  }
  for (const command of details) if (!(await ask(connection, command))) refused.add(station);
  return true;
}

async function requestAtOnce(
  connection: SeedLinkConnection,
  requests: readonly StationRequest[],
  refused: Set<string>,
): Promise<void> {
  connection.send(requests.flatMap(commandsOf));
  const stationOfEachReply = requests.flatMap((request) => commandsOf(request).map(() => request.station));
  for (const station of stationOfEachReply) if (!(await readsOk(connection))) refused.add(station);
}

function commandsOf({ opening, details }: StationRequest): string[] {
  return [opening, ...details];
}

function ask(connection: SeedLinkConnection, command: string): Promise<boolean> {
  connection.send([command]);
  return readsOk(connection);
}

async function readsOk(connection: SeedLinkConnection): Promise<boolean> {
  connection.setDeadline(REPLY_TIMEOUT_S);
  return (await connection.readLine()).startsWith('OK');
}
