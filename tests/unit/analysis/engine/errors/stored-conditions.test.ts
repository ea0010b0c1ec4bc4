import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

it('remembers which comparison has made a stored condition false', () => {
  const code = `export async function start(producer, mode, region) {
    for (let attempt = 0; attempt < 3; attempt++) {
      try { return await producer.initTransactions(); } catch (error) {
        const retries = mode === 'patient' && error.name === 'TimeoutException' && region === 'eu';
        if (!retries || attempt === 2) throw error;
      }
    }
  }`;

  expect(lint(code, 'program.ts')).toEqual([]);
});

it('keeps a stored condition in an imported function, where fewer states are kept apart', () => {
  const project = new TestProject({
    'commit.js': `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
    await producer.connect();
    const policyOf = (error) => (error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT ? { resumes: true } : { resumes: false });
    export async function commit() {
      await producer.transaction();
      for (let attempt = 1; ; attempt++) {
        try { return await producer.commit(); } catch (error) {
          const isFinal = attempt === 3 || !policyOf(error).resumes;
          if (isFinal) process.exit(1);
        }
      }
    }`,
    'main.js': "import { commit } from './commit.js'; await commit();",
  });

  expect(project.lint('main.js')).toEqual([]);
});
