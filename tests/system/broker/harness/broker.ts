import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from './cluster.ts';
import { kafkaClassPath } from './kafka-jars.ts';
import { HOST } from './proxy.ts';
import { eventually } from '../../../harness/wait.ts';

/** One Apache Kafka node on loopback. */
export interface Broker {
  readonly port: number;
  /** Ends the process as a crash would, or with SIGTERM in order, and keeps its data. */
  kill(signal?: 'SIGKILL' | 'SIGTERM'): Promise<void>;
  /** Starts the process on the same ports and data; resolves when both coordinators answer. */
  start(): Promise<void>;
  /** Ends the process and deletes its data. */
  stop(): Promise<void>;
}

/**
 * The process is short-lived, so the optimising compiler and a concurrent collector cost more than they save.
 */
const JVM_OPTIONS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

const LOG_ERRORS = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';

/**
 * A free port below the range from which the system assigns ports, so that no connection takes it while the
 * broker is down.
 */
export const freePort = (from: number): Promise<number> =>
  eventually('a free port is found', async () => {
    const port = from + randomInt(1500);
    const server = createServer().listen(port, HOST);
    await once(server, 'listening');
    await once(server.close(), 'close');
    return port;
  });

/** Only for a single node: it refuses the controllers' votes until they have elected a leader. */
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

interface Node {
  readonly id: number;
  readonly port: number;
  /** Undefined if the node is only a broker. */
  readonly controllerPort: number | undefined;
}

const votersAmong = (nodes: readonly Node[]): string[] =>
  nodes.flatMap(({ id, controllerPort }) => (controllerPort ? `${id}@${HOST}:${controllerPort}` : []));

const properties = (folder: string, { id, port, controllerPort }: Node, nodes: readonly Node[]): string => `
process.roles=broker${controllerPort ? ',controller' : ''}
node.id=${id}
controller.quorum.voters=${votersAmong(nodes).join()}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://${HOST}:${port}${controllerPort ? `,CONTROLLER://${HOST}:${controllerPort}` : ''}
advertised.listeners=PLAINTEXT://${HOST}:${port}
log.dirs=${path.join(folder, 'data').replaceAll('\\', '/')}
auto.create.topics.enable=true
default.replication.factor=${nodes.length}
offsets.topic.num.partitions=1
offsets.topic.replication.factor=${nodes.length}
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=${nodes.length}
transaction.state.log.min.isr=${Math.ceil(nodes.length / 2)}
min.insync.replicas=${Math.ceil(nodes.length / 2)}
transaction.abort.timed.out.transaction.cleanup.interval.ms=500
group.initial.rebalance.delay.ms=0
log.index.size.max.bytes=4096
log.cleaner.dedupe.buffer.size=2097152
${nodes.length > 1 ? 'controller.quorum.fetch.timeout.ms=6000' : ''}
broker.heartbeat.interval.ms=500
authorizer.class.name=${nodes.length > 1 ? '' : AUTHORIZER}
allow.everyone.if.no.acl.found=true
`;

async function startNode(node: Node, nodes: readonly Node[], clusterId: string): Promise<Broker> {
  const java = [
    `-Xmx${Math.round(1024 / nodes.length)}m`,
    ...JVM_OPTIONS,
    LOG_ERRORS,
    '-cp',
    kafkaClassPath(),
  ];
  const folder = mkdtempSync(path.join(tmpdir(), 'kafka-'));
  const { port } = node;
  const config = path.join(folder, 'server.properties');
  writeFileSync(config, properties(folder, node, nodes));

  let running: ChildProcess | undefined;
  const cleanUp = (): void => {
    running?.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once('exit', cleanUp);

  const broker: Broker = {
    port,
    async start() {
      const child = spawn('java', [...java, 'kafka.Kafka', config], { stdio: ['ignore', 'pipe', 'pipe'] });
      running = child;
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4000)));
      }
      const exited = once(child, 'exit').then(() => {
        throw new Error(`The broker exited while starting:\n${output}`);
      });
      const cluster = new Cluster(port);
      await Promise.race([cluster.ready(), exited]);
      await cluster.close();
    },
    async kill(signal = 'SIGKILL') {
      if (running?.kill(signal)) await once(running, 'exit');
    },
    async stop() {
      await broker.kill();
      process.off('exit', cleanUp);
      cleanUp();
    },
  };

  await promisify(execFile)('java', [
    ...java,
    'kafka.tools.StorageTool',
    'format',
    '-t',
    clusterId,
    '-c',
    config,
  ]);
  await broker.start();
  return broker;
}

/** Starts up to three brokers on free ports, with their data in temporary folders. Their ids count from 1. */
export async function startBrokers(count: 1 | 2 | 3): Promise<Broker[]> {
  const clusterId = `A${randomBytes(16).toString('base64url').slice(1)}`;
  const nodes = await Promise.all(
    Array.from({ length: count }, async (_, index) => ({
      id: index + 1,
      port: await freePort(20_000 + 1500 * index),
      // Two controllers would have no majority while one of them restarts.
      controllerPort: count === 2 && index === 1 ? undefined : await freePort(25_000 + 1500 * index),
    })),
  );
  return Promise.all(nodes.map((node) => startNode(node, nodes, clusterId)));
}

export const startBroker = async (): Promise<Broker> => (await startBrokers(1))[0] as Broker;
