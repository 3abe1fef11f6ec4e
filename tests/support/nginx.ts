import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { startProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { openCertificates } from './certificates.ts';
import { endWithTests } from './end-with-tests.ts';
import { findProgram } from './other-programs.ts';

const DEADLINE_MS = 30_000;

/** nginx with a site from docs/own-servers.md. Only ports and certificate paths are replaced, before `edit` is applied. */
export async function startNginx(
  port: number,
  upstreamUrl: string,
  edit = (site: string) => site,
  documentedUpstream = '127.0.0.1:8082',
): Promise<AsyncDisposable> {
  const sites = readFileSync('docs/own-servers.md', 'utf8').match(/(?<=^```nginx\n).*?(?=^```)/gms) ?? [];
  const documented = sites.find((site) => site.includes(documentedUpstream)) ?? '';
  assert.match(documented, /listen 443 /);
  const files = await openCertificates();
  const site = documented
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace(documentedUpstream, new URL(upstreamUrl).host)
    .replace(/\S+fullchain\.pem/, files.path('ca.pem'))
    .replace(/\S+privkey\.pem/, files.path('ca.key'));
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${files.path(kind)};`,
  );
  const [config, pid] = [files.path('nginx.conf'), files.path('nginx.pid')];
  await writeFile(
    config,
    `daemon off; master_process off; error_log stderr; pid ${pid}; events {}
     http { access_log off; ${folders.join(' ')}\n${edit(site)} }`,
  );
  const command = findProgram('nginx') ?? '/usr/sbin/nginx';
  const running = await startProcess({ name: 'nginx', command, args: ['-c', config], env: {} });
  endWithTests(running);
  // nginx writes its PID file after it has opened its ports.
  await waitUntilReady(running, () => Promise.resolve(existsSync(pid)), DEADLINE_MS);
  return {
    [Symbol.asyncDispose]: async () => {
      await running.stop(DEADLINE_MS);
      await files[Symbol.asyncDispose]();
    },
  };
}
