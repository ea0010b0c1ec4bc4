import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Lets clients/java.ts call Apache's producer and consumer. A request is a line with a client's number, a method and its arguments.
 * The answer is a line with that number, and then "ok" and the results, or "failed" and the classes of the exception and its causes.
 */
public class ClientBridge {
    private static final Map<String, KafkaProducer<String, String>> PRODUCERS = new ConcurrentHashMap<>();
    private static final Map<String, KafkaConsumer<String, String>> CONSUMERS = new ConcurrentHashMap<>();
    /** The last result of each consumer's `groupMetadata()`. */
    private static final Map<String, ConsumerGroupMetadata> GROUPS = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
        // Each call blocks, and several tests run at once.
        requests.lines().forEach(request -> new Thread(() -> answer(request.split(" "))).start());
        System.exit(0);
    }

    private static void answer(String[] request) {
        StringJoiner answer = new StringJoiner(" ").add(request[0]);
        try {
            StringJoiner results = new StringJoiner(" ");
            call(request, results);
            answer.add("ok").merge(results);
        } catch (Exception failure) {
            answer.add("failed");
            Throwable thrown = failure instanceof ExecutionException ? failure.getCause() : failure;
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                answer.add(cause.getClass().getSimpleName());
            }
        }
        System.out.println(answer);
    }

    private static void call(String[] request, StringJoiner results) throws Exception {
        String client = request[0];
        KafkaProducer<String, String> producer = PRODUCERS.get(client);
        KafkaConsumer<String, String> consumer = CONSUMERS.get(client);
        switch (request[1]) {
            case "createProducer" -> PRODUCERS.put(
                client, new KafkaProducer<>(settings(request), new StringSerializer(), new StringSerializer()));
            case "init" -> producer.initTransactions();
            case "begin" -> producer.beginTransaction();
            case "send" -> producer.send(record(request)).get();
            case "sendWithoutWaiting" -> producer.send(record(request));
            case "sendOffsets" -> producer.sendOffsetsToTransaction(offsets(request), GROUPS.get(request[2]));
            case "commit" -> producer.commitTransaction();
            case "abort" -> producer.abortTransaction();
            case "close" -> producer.close(Duration.ofSeconds(2));

            case "createConsumer" -> CONSUMERS.put(
                client, new KafkaConsumer<>(settings(request), new StringDeserializer(), new StringDeserializer()));
            case "subscribe" -> consumer.subscribe(List.of(request[2]));
            case "poll" -> consumer.poll(Duration.ofMillis(Long.parseLong(request[2]))).forEach(
                input -> results.add(input.topic() + ":" + input.partition() + ":" + input.offset() + ":" + input.value()));
            case "groupMetadata" -> GROUPS.put(client, consumer.groupMetadata());
            case "seek" -> consumer.seek(partition(request[2]), offset(request[2]));
            case "closeConsumer" -> consumer.close();
            default -> throw new IllegalArgumentException(request[1]);
        }
    }

    /** The arguments are settings, such as `transactional.id=orders-0`. */
    private static Map<String, Object> settings(String[] request) {
        Map<String, Object> settings = new HashMap<>();
        for (int index = 2; index < request.length; index++) {
            String[] setting = request[index].split("=");
            settings.put(setting[0], setting[1]);
        }
        return settings;
    }

    /** The arguments are a topic, a value and an optional key. */
    private static ProducerRecord<String, String> record(String[] request) {
        return new ProducerRecord<>(request[2], request.length > 4 ? request[4] : null, request[3]);
    }

    /** The arguments are a consumer's number and positions, each as `topic:partition:offset`. */
    private static Map<TopicPartition, OffsetAndMetadata> offsets(String[] request) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int index = 3; index < request.length; index++) {
            offsets.put(partition(request[index]), new OffsetAndMetadata(offset(request[index])));
        }
        return offsets;
    }

    private static TopicPartition partition(String position) {
        String[] parts = position.split(":");
        return new TopicPartition(parts[0], Integer.parseInt(parts[1]));
    }

    private static long offset(String position) {
        return Long.parseLong(position.split(":")[2]);
    }
}
