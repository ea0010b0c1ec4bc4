import type { ClientId } from '../../../../src/clients/index.ts';
import { withProducerPart } from '../../clients/librdkafka-binding.ts';
import type { RunContext } from '../back-end.ts';
import type { OperationEvent } from '../trace.ts';
import { FakeCalls } from './fake-calls.ts';
import { LibrdkafkaProducer, type RdkafkaPackage } from './librdkafka.ts';

/** The calls to a producer of a package around librdkafka, whose native part is a fake. */
export class LibrdkafkaCalls extends FakeCalls {
  #native: LibrdkafkaProducer | undefined;

  readonly owner: RdkafkaPackage;

  constructor(context: RunContext, client: ClientId, owner: RdkafkaPackage) {
    super(context, client);
    this.owner = owner;
  }

  /** Has the package make a producer. */
  made<T>(make: () => T): T {
    return withProducerPart(
      (settings) => (this.#native = new LibrdkafkaProducer(this.context, this.owner, settings)),
      make,
    );
  }

  /** The packages call the native part at once; one of them makes it when it connects. */
  override during<T>(event: OperationEvent, act: () => T): T {
    const call = this.callOf(event);
    const calling = (native: LibrdkafkaProducer) => {
      native.call = call;
      return native;
    };
    try {
      return withProducerPart(
        (settings) => (this.#native = calling(new LibrdkafkaProducer(this.context, this.owner, settings))),
        () => {
          if (this.#native) calling(this.#native);
          return act();
        },
      );
    } finally {
      if (this.#native) this.#native.call = undefined;
    }
  }
}
