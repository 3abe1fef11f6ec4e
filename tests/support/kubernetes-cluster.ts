import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { endWithTests } from './end-with-tests.ts';
import { eventually } from './eventually.ts';
import { findProgram } from './other-programs.ts';

const run = promisify(execFile);
const TIMEOUT_MS = 180_000;

export const missingKubernetesProgram = ['etcd', 'kube-apiserver', 'kubectl'].find((name) => !findProgram(name));

/** An API server on loopback. It has no controllers or nodes, so no pod runs. */
export interface KubernetesCluster extends AsyncDisposable {
  /** Runs a shell script in which `kubectl` reaches only this cluster. */
  shell(script: string, options?: { cwd?: string; input?: unknown }): Promise<{ stdout: string; stderr: string }>;
}

export async function startKubernetesCluster(): Promise<KubernetesCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-cluster-'));
  const file = (name: string): string => join(folder, name);
  const [client, peer] = [`http://127.0.0.1:${await findFreePort()}`, `http://127.0.0.1:${await findFreePort()}`];
  const [port, token] = [await findFreePort(), randomUUID()];
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await writeFile(file('sa.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  await writeFile(file('tokens.csv'), `${token},admin,1,system:masters\n`);
  const server = { server: `https://127.0.0.1:${port}`, 'certificate-authority': file('apiserver.crt') };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    clusters: [{ name: 'test', cluster: server }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  };
  await writeFile(file('config'), JSON.stringify(config));
  const PATH = [dirname(findProgram('kubectl') ?? ''), process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: folder, KUBECONFIG: file('config'), GOGC: '400' };

  const servers: RunningProcess[] = [];
  const start = async (name: string, flags: Readonly<Record<string, string | number>>): Promise<void> => {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const running = await startProcess({ name, command: findProgram(name) ?? name, args, env });
    endWithTests(running);
    servers.unshift(running);
  };
  const cluster: KubernetesCluster = {
    shell: (script, { cwd = folder, input } = {}) => {
      // Patches from kubectl's built-in types take a seventh of the CPU time of those from the server's OpenAPI document.
      const faster = script.replaceAll('kubectl apply -', 'kubectl apply --openapi-patch=false -');
      const running = run('sh', ['-ec', faster], { cwd, env, timeout: TIMEOUT_MS, maxBuffer: 64 << 20 });
      running.child.stdin?.end(input === undefined ? undefined : JSON.stringify(input));
      return running;
    },
    [Symbol.asyncDispose]: async () => {
      for (const running of servers) await running.stop(1000);
      await rm(folder, { recursive: true });
    },
  };
  try {
    await start('etcd', {
      'data-dir': file('etcd'),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    });
    await eventually(async () => assert.equal((await fetch(`${client}/health`)).status, 200), TIMEOUT_MS);
    await start('kube-apiserver', {
      'etcd-servers': client,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'endpoint-reconciler-type': 'none',
      'cert-dir': folder,
      'token-auth-file': file('tokens.csv'),
      'service-account-key-file': file('sa.key'),
      'service-account-signing-key-file': file('sa.key'),
      'service-account-issuer': 'test',
      'service-cluster-ip-range': '10.96.0.0/16',
      'authorization-mode': 'RBAC',
    });
    // Services cannot be created before the server has recorded its address range.
    const ready = 'kubectl get --raw /readyz; kubectl get service kubernetes';
    await cluster.shell(`until sh -ec '${ready}'; do sleep 0.5; done`);
    return cluster;
  } catch (error) {
    const output = servers.flatMap((running) => running.lastLines(20)).join('\n');
    await cluster[Symbol.asyncDispose]();
    throw new Error(`the cluster did not start:\n${output}`, { cause: error });
  }
}
