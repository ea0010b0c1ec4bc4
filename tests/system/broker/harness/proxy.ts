// A TCP proxy on loopback between one application and the broker. It reads only the frame headers of Kafka's
// protocol, so it works with every client and request version.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export const HOST = '127.0.0.1';

const API_KEYS = {
  Produce: 0,
  Metadata: 3,
  OffsetCommit: 8,
  FindCoordinator: 10,
  JoinGroup: 11,
  InitProducerId: 22,
  AddPartitionsToTxn: 24,
  AddOffsetsToTxn: 25,
  EndTxn: 26,
  TxnOffsetCommit: 28,
} as const;

export type Api = keyof typeof API_KEYS;

const API_BY_KEY = new Map<number, Api>(Object.entries(API_KEYS).map(([api, key]) => [key, api as Api]));

export type Interference =
  /** The broker executes the request, and the connection closes in place of the response. */
  | { readonly kind: 'lose-response' }
  /**
   * The broker executes the request. Its response, and all after it on that connection, wait for the promise.
   */
  | { readonly kind: 'delay-response'; readonly until: Promise<void> }
  /** The connection closes, and the broker never sees the request. */
  | { readonly kind: 'lose-request' }
  /** The client's connection closes, and the broker gets the request after the promise. */
  | { readonly kind: 'delay-request'; readonly until: Promise<void>; readonly onAnswer: () => void }
  /** The proxy answers InitProducerId or EndTxn itself, for errors that a broker cannot be made to return. */
  | { readonly kind: 'inject-error'; readonly code: number };

/** Decides what happens to a request; undefined lets it pass. */
export type Interceptor = (api: Api, request: Buffer) => Interference | undefined;

function onFrames(socket: Socket, handle: (frame: Buffer) => void): void {
  let pending = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
      const end = 4 + pending.readInt32BE(0);
      handle(pending.subarray(0, end));
      pending = pending.subarray(end);
    }
  });
}

/** In every version of Metadata and FindCoordinator, a broker's port follows its host name. */
function replacePort(response: Buffer, from: number, to: number): void {
  const address = Buffer.alloc(HOST.length + 4, HOST);
  address.writeInt32BE(from, HOST.length);
  for (let at = response.indexOf(address); at >= 0; at = response.indexOf(address, at + 1)) {
    response.writeInt32BE(to, at + HOST.length);
  }
}

/**
 * Both responses are a throttle time and an error code, followed in some versions by a producer id and epoch.
 */
function errorResponse(api: Api, request: Buffer, code: number): Buffer {
  if (api !== 'InitProducerId' && api !== 'EndTxn') throw new Error(`Cannot inject an error into ${api}`);
  const version = request.readInt16BE(6);
  const taggedFields = Buffer.alloc(version >= (api === 'EndTxn' ? 3 : 2) ? 1 : 0);
  const producer = Buffer.alloc(api === 'InitProducerId' || version >= 5 ? 10 : 0, 0xff);
  const body = Buffer.alloc(6);
  body.writeInt16BE(code, 4);
  const response = Buffer.concat([request.subarray(4, 12), taggedFields, body, producer, taggedFields]);
  response.writeInt32BE(response.length - 4);
  return response;
}

/**
 * Starts a proxy and returns its address. It listens until the process ends: a client that still retries
 * after its test must not reach another test's proxy on a reused port.
 */
export async function startProxy(brokerPort: number, intercept: Interceptor): Promise<string> {
  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ port: brokerPort, host: HOST, noDelay: true });
    const inFlight = new Map<number, (response: Buffer) => void>();
    // Responses leave in the order of their requests.
    let responses = Promise.resolve();

    for (const [socket, peer] of [
      [client, broker],
      [broker, client],
    ] as const) {
      socket.unref();
      socket.on('error', () => socket.destroy());
      socket.on('close', () => peer.destroy());
    }

    onFrames(broker, (response) => inFlight.get(response.readInt32BE(4))?.(response));
    onFrames(client, (request) => {
      const api = API_BY_KEY.get(request.readInt16BE(4));
      const interference = api && intercept(api, request);
      if (interference?.kind === 'lose-request') client.destroy();
      if (interference?.kind === 'delay-request') {
        client.destroy();
        void interference.until.then(() => {
          const late = connect(brokerPort, HOST).unref();
          late.on('close', interference.onAnswer);
          late
            .on('error', () => late.destroy())
            .on('data', () => late.destroy())
            .write(request);
        });
      }
      if (client.destroyed) return;

      const correlationId = request.readInt32BE(8);
      const answered = new Promise<Buffer>((resolve) => {
        if (api && interference?.kind === 'inject-error') {
          resolve(errorResponse(api, request, interference.code));
        } else {
          inFlight.set(correlationId, resolve);
          broker.write(request);
        }
      });
      responses = responses.then(async () => {
        const response = await answered;
        inFlight.delete(correlationId);
        if (api === 'Metadata' || api === 'FindCoordinator') replacePort(response, brokerPort, port);
        if (interference?.kind === 'delay-response') await interference.until;
        if (interference?.kind === 'lose-response') client.destroy();
        else if (!client.destroyed) client.write(response);
      });
    });
  });
  await once(server.listen(0, HOST).unref(), 'listening');
  const { port } = server.address() as AddressInfo;
  return `${HOST}:${port}`;
}
