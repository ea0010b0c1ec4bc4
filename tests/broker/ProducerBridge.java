import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Lets clients/java.ts call Apache's producer. A request is a line with a producer's number, a method and its arguments. The answer
 * is a line with that number, followed by the classes of the exception and its causes if the call failed.
 */
public class ProducerBridge {
    private static final Map<String, KafkaProducer<String, String>> PRODUCERS = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
        // Each call blocks, and several tests run at once.
        requests.lines().forEach(request -> new Thread(() -> answer(request.split(" "))).start());
        System.exit(0);
    }

    private static void answer(String[] request) {
        StringJoiner answer = new StringJoiner(" ").add(request[0]);
        try {
            call(request);
        } catch (Exception failure) {
            Throwable thrown = failure instanceof ExecutionException ? failure.getCause() : failure;
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                answer.add(cause.getClass().getSimpleName());
            }
        }
        System.out.println(answer);
    }

    private static void call(String[] request) throws Exception {
        KafkaProducer<String, String> producer = PRODUCERS.get(request[0]);
        switch (request[1]) {
            case "create" -> PRODUCERS.put(request[0], create(request));
            case "init" -> producer.initTransactions();
            case "begin" -> producer.beginTransaction();
            case "send" -> producer.send(new ProducerRecord<>(request[2], request[3])).get();
            case "sendWithoutWaiting" -> producer.send(new ProducerRecord<>(request[2], request[3]));
            case "commit" -> producer.commitTransaction();
            case "abort" -> producer.abortTransaction();
            case "close" -> producer.close(Duration.ofSeconds(2));
            default -> throw new IllegalArgumentException(request[1]);
        }
    }

    /** The arguments are settings, such as `transactional.id=orders-0`. */
    private static KafkaProducer<String, String> create(String[] request) {
        Map<String, Object> settings = new HashMap<>();
        for (int index = 2; index < request.length; index++) {
            String[] setting = request[index].split("=");
            settings.put(setting[0], setting[1]);
        }
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
