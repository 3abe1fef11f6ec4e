import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { createProblemDetails, type ProblemCode } from '../../../contracts/protocol/problem.ts';
import { lingeringClose } from '../lingering-close.ts';

/** Responds to an unparsable request with a problem document and closes the connection. */
export function rejectConnection(socket: Socket, code: ProblemCode, detail: string): void {
  const problem = createProblemDetails(code, { detail });
  writeAndClose(socket, `${problem.status} ${STATUS_CODES[problem.status] ?? ''}`, JSON.stringify(problem));
}

export function rejectHttpVersion(socket: Socket): void {
  writeAndClose(socket, '505 HTTP Version Not Supported', '');
}

function writeAndClose(socket: Socket, status: string, body: string): void {
  const type = body === '' ? '' : 'Content-Type: application/problem+json\r\n';
  const length = Buffer.byteLength(body);
  socket.write(`HTTP/1.1 ${status}\r\n${type}Content-Length: ${length}\r\nConnection: close\r\n\r\n${body}`);
  lingeringClose(socket);
}
