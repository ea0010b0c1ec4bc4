import { describe, expect, it } from 'vitest';
import { reports } from './reports.js';

/** A program that produces records, each with a callback, and ends the transaction in the last one. */
const program = (failed: string, last: string): string => `
const Kafka = require('node-rdkafka');
const producer = new Kafka.HighLevelProducer({ 'transactional.id': 't' });
exports.publish = function publish(rows, done) {
  if (rows.length === 0) return done();
  let open = rows.length;
  let failure = null;
  producer.beginTransaction((unbegun) => {
    if (unbegun) return done(unbegun);
    for (const row of rows) {
      producer.produce('rows', null, Buffer.from(row), null, Date.now(), (error) => {
        ${failed}
        ${last}
        if (failure) producer.abortTransaction(5000, () => done(failure));
        else producer.commitTransaction(5000, done);
      });
    }
  });
};
`;

describe('callbacks that count themselves', () => {
  it.each([
    'if (--open > 0) return;',
    'open -= 1; if (open > 0) return;',
    'open--; if (open !== 0) { return; }',
  ])('leave the end to the one that comes last: %s', (last) => {
    expect(reports(program('failure = failure || error;', last), 'program.js')).toEqual([]);
  });

  it('end the transaction again and again where they do not', () => {
    expect(reports(program('failure = failure || error;', ''), 'program.js')).not.toEqual([]);
  });
});
