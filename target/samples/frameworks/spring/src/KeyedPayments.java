import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

public class KeyedPayments implements Payments {
    private final JdbcTemplate db;

    public KeyedPayments(JdbcTemplate db) {
        this.db = db;
    }

    @Transactional
    public Map<String, Object> pay(String key, int cents) {
        // The unique key lets one request insert the row. A duplicate waits until that request has committed, and then inserts nothing.
        db.update("INSERT INTO payments (idempotency_key, cents) VALUES (?, ?) ON CONFLICT DO NOTHING", key, cents);
        return db.queryForMap("SELECT id, cents FROM payments WHERE idempotency_key = ?", key);
    }
}
