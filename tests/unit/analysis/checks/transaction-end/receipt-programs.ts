/* Programs that go on after a failed transaction, for the tests of the warning and of the receipts. */
import { rulesIn } from '../../../../harness/lint.ts';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';
import { HERE } from '../../../../harness/twins.ts';

export const ERROR = 'require-transaction-end';
export const WARNING = 'no-ignored-failure';

export const PRELUDE = `${QUEUED_PUBLISHER}
import express from 'express'; import { Worker } from 'bullmq'; import { alerts, channel, db } from 'acme';
let failures = 0, lastError;`;

export const LOG = 'console.error(error);';

export const logged = (text: string): string =>
  `try { await publish({ text: ${text} }); } catch (error) { ${HERE} ${LOG} }`;

export const exported = (parameters: string, body: string): string =>
  `${PRELUDE}\nexport async function run(${parameters}) { ${body} }`;

/** The rules that report a program, the warning included. */
export const verdictOf = (code: string): string[] => rulesIn(code, 'program.ts', 'recommended');
