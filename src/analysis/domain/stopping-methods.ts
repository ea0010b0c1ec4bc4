/** The methods with which libraries stop a server, a queue, a job or a subscription. */
export const STOPPING_METHODS: readonly string[] = [
  'close',
  'stop',
  'destroy',
  'pause',
  'cancel',
  'unsubscribe',
  'off',
  'offWork',
  'removeListener',
  'removeAllListeners',
];
