import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Prints one line for each exception named in the arguments: its protocol name and code ("-" if it has none), then its simple name
 * and those of its superclasses up to RuntimeException.
 */
public class KafkaErrors {
    private static final List<String> PACKAGES = List.of(
        "org.apache.kafka.common.errors", "org.apache.kafka.clients.producer",
        "org.apache.kafka.common",
        "org.apache.kafka.common.requests",
        "org.apache.kafka.clients.consumer",
        "java.lang");

    public static void main(String[] names) {
        for (String name : names) {
            Class<?> exception = find(name);
            List<String> fields = new ArrayList<>(List.of("-", "-"));
            for (Errors error : Errors.values()) {
                if (error.exception() != null && error.exception().getClass() == exception) {
                    fields.set(0, error.name());
                    fields.set(1, String.valueOf(error.code()));
                }
            }
            for (Class<?> type = exception; type != Exception.class; type = type.getSuperclass()) {
                fields.add(type.getSimpleName());
            }
            System.out.println(String.join(" ", fields));
        }
    }

    private static Class<?> find(String name) {
        for (String pkg : PACKAGES) {
            try {
                return Class.forName(pkg + "." + name);
            } catch (ClassNotFoundException absent) {
                // It may be in the next package.
            }
        }
        throw new IllegalArgumentException("kafka-clients has no class " + name);
    }
}
