import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';

const POM = path.join(import.meta.dirname, '../pom.xml');
const CLASS_PATH_FILE = path.join(import.meta.dirname, '../../../../.cache/kafka-class-path.txt');
const BUILD_CLASS_PATH = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath';

/** Says which prerequisite is missing and how to install it; undefined when all are there. */
export function missingPrerequisite(): string | undefined {
  const javac = spawnSync('javac', ['--version'], { encoding: 'utf8' });
  if (javac.status !== 0 || Number(/\d+/.exec(javac.stdout)?.[0]) < 25) {
    return 'The broker tests need a JDK, version 25 or later, on the PATH.';
  }
  if (spawnSync('mvn', ['--version']).status !== 0) {
    return 'The broker tests need Maven 3.10 on the PATH to download Apache Kafka.';
  }
  return undefined;
}

function cachedClassPath(): string | undefined {
  if (!existsSync(CLASS_PATH_FILE) || statSync(CLASS_PATH_FILE).mtimeMs < statSync(POM).mtimeMs) {
    return undefined;
  }
  const classPath = readFileSync(CLASS_PATH_FILE, 'utf8');
  return classPath.split(path.delimiter).every((jar) => existsSync(jar)) ? classPath : undefined;
}

/** The class path of the Kafka release that pom.xml names. Maven downloads the jars on first use. */
export function kafkaClassPath(): string {
  const cached = cachedClassPath();
  if (cached !== undefined) return cached;
  mkdirSync(path.dirname(CLASS_PATH_FILE), { recursive: true });
  const { status, stdout } = spawnSync(
    'mvn',
    [
      '-B',
      '-q',
      '-f',
      POM,
      BUILD_CLASS_PATH,
      `-Dmdep.outputFile=${CLASS_PATH_FILE}`,
      '-Dmdep.regenerateFile',
    ],
    { encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`Maven could not download Apache Kafka:\n${stdout}`);
  return readFileSync(CLASS_PATH_FILE, 'utf8');
}
