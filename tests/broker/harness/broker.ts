import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from './cluster.js';
import { kafkaClassPath } from './kafka-jars.js';
import { HOST } from './proxy.js';
import { eventually } from './wait.js';

/** One Apache Kafka node, broker and controller, on loopback. */
export interface Broker {
  readonly port: number;
  /** Ends the process as a crash would, and keeps its data. */
  kill(): Promise<void>;
  /** Starts the process on the same ports and data; resolves when both coordinators answer. */
  start(): Promise<void>;
  /** Ends the process and deletes its data. */
  stop(): Promise<void>;
}

/** The process is short-lived, so the optimising compiler and a concurrent collector cost more than they save. */
const JVM_OPTIONS = ['-Xmx1g', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

/** A free port below the range from which the system assigns ports, so that no connection takes it while the broker is down. */
const freePort = (from: number): Promise<number> =>
  eventually('a free port is found', async () => {
    const port = from + randomInt(5000);
    const server = createServer().listen(port, HOST);
    await once(server, 'listening');
    await once(server.close(), 'close');
    return port;
  });

const properties = (folder: string, port: number, controllerPort: number): string => `
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@${HOST}:${controllerPort}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}
advertised.listeners=PLAINTEXT://${HOST}:${port}
log.dirs=${path.join(folder, 'data').replaceAll('\\', '/')}
auto.create.topics.enable=false
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.abort.timed.out.transaction.cleanup.interval.ms=500
group.initial.rebalance.delay.ms=0
log.index.size.max.bytes=4096
log.cleaner.dedupe.buffer.size=2097152
broker.heartbeat.interval.ms=500
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
`;

/** Starts a broker on free ports, with its data in a temporary folder. */
export async function startBroker(): Promise<Broker> {
  const java = [...JVM_OPTIONS, '-cp', kafkaClassPath()];
  const folder = mkdtempSync(path.join(tmpdir(), 'kafka-'));
  const port = await freePort(20_000);
  const controllerPort = await freePort(25_000);
  const config = path.join(folder, 'server.properties');
  writeFileSync(config, properties(folder, port, controllerPort));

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
    async kill() {
      if (running?.kill('SIGKILL')) await once(running, 'exit');
    },
    async stop() {
      await broker.kill();
      process.off('exit', cleanUp);
      cleanUp();
    },
  };

  const clusterId = `A${randomBytes(16).toString('base64url').slice(1)}`;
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
