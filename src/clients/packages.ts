/* The clients' package names, apart from the profiles so that a project without Kafka loads no profile. */

export const CLIENT_PACKAGES: readonly string[] = [
  'kafkajs',
  'kafkajs-fixes',
  '@nestjs/microservices',
  '@confluentinc/kafka-javascript',
  '@514labs/kafka-javascript',
  'node-rdkafka',
  'node-rdkafka-imhoff',
  '@platformatic/rdkafka',
  '@platformatic/kafka',
];

/** Whether a specifier names a client's package or a module in it. Deno's `npm:kafkajs@2.2.4` does too. */
export const isClientPackage = (specifier: string): boolean =>
  CLIENT_PACKAGES.includes(/^(?:npm:\/?)?((?:@[^/]+\/)?[^@/]+)/.exec(specifier)?.[1] ?? '');
