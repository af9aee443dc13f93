import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Executors;
import javax.persistence.EntityManagerFactory;
import javax.persistence.Persistence;

public class Main {
    private static final ObjectMapper json = new ObjectMapper();

    public static void main(String[] args) throws IOException {
        EntityManagerFactory factory = Persistence.createEntityManagerFactory("payments",
                Collections.singletonMap("javax.persistence.jdbc.url", System.getenv("JDBC_URL")));
        Payments payments = "find-first".equals(System.getenv("BUG")) ? new FindFirstPayments(factory) : new Payments(factory);
        HttpServer server = HttpServer.create(new InetSocketAddress(Integer.parseInt(System.getenv("PORT"))), 0);
        server.createContext("/payments", exchange -> {
            try {
                pay(payments, exchange);
            } catch (RuntimeException failed) {
                failed.printStackTrace();
                answer(exchange, 500, Collections.singletonMap("error", "the payment failed"));
            }
        });
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private static void pay(Payments payments, HttpExchange exchange) throws IOException {
        String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        if (key == null) {
            answer(exchange, 400, Collections.singletonMap("error", "the request needs an Idempotency-Key"));
            return;
        }
        int cents = (int) json.readValue(exchange.getRequestBody(), Map.class).get("cents");
        Payment payment = payments.pay(key, cents);
        if (payment.cents != cents) {
            answer(exchange, 422, Collections.singletonMap("error", "this key belongs to another payment"));
            return;
        }
        answer(exchange, 201, payment);
    }

    private static void answer(HttpExchange exchange, int status, Object body) throws IOException {
        byte[] text = json.writeValueAsBytes(body);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, text.length);
        exchange.getResponseBody().write(text);
        exchange.close();
    }
}
