import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { findFreePort, isPortFree, reservePort } from '../../runtime/process/free-port.ts';
import { startProcess } from '../../runtime/process/running-process.ts';
import { eventually } from '../eventually.ts';
import { Child, type Supervision } from './child.ts';
import { createPassword } from './redis-server.ts';

export interface Seaweed extends AsyncDisposable {
  /** The value of `TELLTALE_ARCHIVE_URL`. */
  readonly url: string;
  /** The filer, which serves S3. */
  readonly gateway: Child;
  readonly volumes: readonly Child[];
}

/** SeaweedFS expects a server's gRPC port to be 10,000 above its HTTP port. */
async function findPortPair(): Promise<number> {
  const port = await findFreePort();
  const isFree = port < 22_000 && (await reservePort(port + 10_000)) && (await isPortFree('127.0.0.1', port + 10_000));
  return isFree ? port : await findPortPair();
}

/** Starts SeaweedFS on loopback, without telemetry, with an empty bucket. Several volume servers keep two copies. */
export async function startSeaweed(
  weed: string,
  folder: string,
  volumeServers = 1,
  { guard }: Supervision = {},
): Promise<Seaweed> {
  const children: Child[] = [];
  const dispose = async (): Promise<void> => {
    await Promise.all(children.map((child) => child.stop()));
  };
  const start = async (command: string, flags: Readonly<Record<string, string | number | boolean>>) => {
    const cwd = join(folder, `${command}-${children.length}`);
    await mkdir(cwd, { recursive: true });
    const own = await findPortPair();
    const all = Object.entries({ ip: '127.0.0.1', 'ip.bind': '127.0.0.1', port: own, ...flags });
    const args = ['-logtostderr', command, ...all.map(([name, value]) => `-${name}=${value}`)];
    const spawn = () =>
      startProcess({ name: command, command: weed, args, cwd, env: { HOME: cwd, PATH: process.env['PATH'] } }, guard);
    const child = await new Child({ name: command, spawn, stopSignal: 'SIGKILL' }, {}).start();
    children.push(child);
    return Object.assign(child, { address: `127.0.0.1:${own}` });
  };
  const [accessKey, secretKey, port] = ['telltale', `${createPassword()}/+`, await findPortPair()];
  const client = new S3Client({
    endpoint: `http://127.0.0.1:${port}`,
    region: 'us-east-1',
    defaultsMode: 'standard',
    forcePathStyle: true,
    credentials: { accessKeyId: accessKey, secretAccessKey: secretKey },
  });
  try {
    const copies = volumeServers > 1 ? '001' : '000';
    const { address: master } = await start('master', {
      mdir: '.',
      telemetry: false,
      peers: 'none',
      defaultReplication: copies,
      volumeSizeLimitMB: 1000,
    });
    const volumes: Child[] = [];
    while (volumes.length < volumeServers)
      volumes.push(await start('volume', { dir: '.', master, max: 40, minFreeSpace: '100MiB' }));
    const config = join(folder, 's3.json');
    const identity = { name: accessKey, credentials: [{ accessKey, secretKey }], actions: ['Admin'] };
    await writeFile(config, JSON.stringify({ identities: [identity] }));
    const gateway = await start('filer', {
      master,
      defaultStoreDir: '.',
      localSocket: 'filer.sock',
      s3: true,
      's3.config': config,
      's3.ip.bind': '127.0.0.1',
      's3.port': port,
      's3.port.iceberg': 0,
      's3.localSocket': 's3.sock',
    });
    await eventually(() => client.send(new CreateBucketCommand({ Bucket: 'waveforms' })), 90_000);
    const probe = new PutObjectCommand({ Bucket: 'waveforms', Key: 'ready', Body: Buffer.alloc(10_000) });
    await eventually(() => client.send(probe), 90_000);
    const url = `http://${accessKey}:${encodeURIComponent(secretKey)}@127.0.0.1:${port}/waveforms/telltale`;
    return { url, gateway, volumes, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    const failed = children.find((child) => !child.isRunning) ?? children.at(-1);
    await dispose();
    throw failed?.running.failure(`did not start (${String(error)})`) ?? error;
  } finally {
    client.destroy();
  }
}
