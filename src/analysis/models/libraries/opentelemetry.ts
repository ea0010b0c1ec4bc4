import type { Library } from './library.ts';

export const OPENTELEMETRY: Library = {
  source: `
function startActiveSpan(name, first, second, third) {
  const record = () => span;
  const span = {
    end: record,
    addEvent: record,
    addLink: record,
    recordException: record,
    setAttribute: record,
    setAttributes: record,
    setStatus: record,
    updateName: record,
    isRecording: () => choose(),
    spanContext: () => ({ traceId: crypto.randomUUID(), spanId: crypto.randomUUID(), traceFlags: 1 }),
  };
  return (third ?? second ?? first)(span);
}
function withContext(context, fn, receiver, ...args) {
  return fn.call(receiver, ...args);
}
`,
  exports: {
    '@opentelemetry/api:trace.getTracer().startActiveSpan': 'startActiveSpan',
    '@opentelemetry/api:Tracer().startActiveSpan': 'startActiveSpan',
    '@opentelemetry/api:context.with': 'withContext',
  },
};
