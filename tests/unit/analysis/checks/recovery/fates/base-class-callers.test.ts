import { expect, it } from 'vitest';
import { noteTextsOn } from '../../../../../harness/checked.ts';
import { KAFKAJS, transaction } from '../../../../../harness/twins.ts';

it.each(['run = (messages) => this.report(messages).catch(() => this.reset());', ''])(
  'knows whether a base class calls a field that is an arrow function: `%s`',
  async (member) => {
    const notes = await noteTextsOn({
      'base.js': `export class Base { ${member} }`,
      'report.js': `${KAFKAJS}
import { Base } from './base.js';
export class Report extends Base {
  producer = make();
  reset = () => { this.producer = make(); };
  write = async (messages) => { await this.producer.connect(); ${transaction(undefined, 'this.producer')} };
  report = (messages) => this.write(messages);
}`,
    });

    expect(notes.includes('A failed commit can leave')).toBe(member === '');
  },
);
