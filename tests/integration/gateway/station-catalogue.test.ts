import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StationCatalogue } from '../../../services/gateway/feed/station-catalogue.ts';
import { mergeSettings } from '../../../services/gateway/settings.ts';
import { FdsnServer } from '../../../testbed/seismic/fdsn-server.ts';

test('an oversized, empty or broken list of stations is refused with its fix, and the previous one stays', async () => {
  await using fdsn = await new FdsnServer().start();
  const directory = await mkdtemp(join(tmpdir(), 'telltale-stations-'));
  await using _directory = { [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) };
  const catalogue = new StationCatalogue(directory, mergeSettings({}, { url: fdsn.url, fdsn: fdsn.url }, {}));
  const refresh = (length: number) => {
    fdsn.channels = Array.from({ length }, (_, at) => ({
      id: `XX.S${at}..HNZ`,
      lat: 1,
      lon: 1,
      rateHz: 100,
      sensitivity: 1e5,
    }));
    return catalogue.refresh(fdsn.url, Date.now() * 1000, new AbortController().signal);
  };
  await refresh(2);
  await assert.rejects(refresh(501), /501 stations match.*--near or --stations/);
  await assert.rejects(refresh(0), /lists no such stations/);
  fdsn.intercept = (_url, response) => Boolean(response.end(Buffer.alloc(2e6 + 1)));
  await assert.rejects(refresh(1), /too much data.*--near or --stations/);
  fdsn.intercept = (_url, response) => Boolean(response.end('<FDSNStationXML><Network'));
  await assert.rejects(refresh(1), /not well-formed/);
  fdsn.intercept = (_url, response) => Boolean(response.end('<FDSNStationXML>'.padEnd(500e3 + 1)));
  await assert.rejects(refresh(1), /ignores format=text.*--near or --stations/);
  assert.equal(catalogue.epochs.length, 2);
  assert.ok(fdsn.requests.every(({ searchParams }) => searchParams.get('format') === 'text'));
});
