import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Prints the committed values of a topic. Arguments: a broker's address, the topic, and the transactional ids that wrote to it. */
public class ReadCommitted {
  static KafkaConsumer<String, String> consumer(String address, String isolation) {
    var text = new StringDeserializer();
    return new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", address, "isolation.level", isolation, "auto.offset.reset", "earliest"), text, text);
  }

  public static void main(String[] args) throws Exception {
    String address = args[0];
    String topic = args[1];
    try (var admin = Admin.create(Map.of("bootstrap.servers", address));
        var everything = consumer(address, "read_uncommitted");
        var committed = consumer(address, "read_committed")) {
      admin.fenceProducers(List.of(args).subList(2, args.length)).all().get();
      // The ends of the logs lie beyond every transaction whose marker is still to be written.
      var ends = everything.endOffsets(
          everything.partitionsFor(topic).stream().map(info -> new TopicPartition(topic, info.partition())).toList());
      committed.assign(ends.keySet());
      for (var end : ends.entrySet()) {
        while (committed.position(end.getKey()) < end.getValue()) {
          committed.poll(Duration.ofMillis(100)).forEach(record -> System.out.println(record.value()));
        }
      }
    }
  }
}
