import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { problemOf, type ProblemCode } from '../../../contracts/protocol/problem.ts';
import { closeSoon } from './close-soon.ts';

/** Answers what never became a request, and closes. */
export function refuse(socket: Socket, code: ProblemCode, detail: string): void {
  const problem = problemOf(code, { detail });
  writeLast(socket, `${problem.status} ${STATUS_CODES[problem.status] ?? ''}`, JSON.stringify(problem));
}

export function refuseVersion(socket: Socket): void {
  writeLast(socket, '505 HTTP Version Not Supported', '');
}

function writeLast(socket: Socket, status: string, body: string): void {
  const type = body === '' ? '' : 'Content-Type: application/problem+json\r\n';
  const length = Buffer.byteLength(body);
  socket.write(`HTTP/1.1 ${status}\r\n${type}Content-Length: ${length}\r\nConnection: close\r\n\r\n${body}`);
  closeSoon(socket);
}
