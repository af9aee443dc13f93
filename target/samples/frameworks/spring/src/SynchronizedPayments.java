import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** BUG=synchronized: the next thread enters the method before Spring commits, and a second process has a lock of its own. No unique key protects the table. */
public class SynchronizedPayments implements Payments {
    private final JdbcTemplate db;

    public SynchronizedPayments(JdbcTemplate db) {
        this.db = db;
        db.execute("ALTER TABLE payments DROP CONSTRAINT IF EXISTS payments_idempotency_key_key");
    }

    @Transactional
    public synchronized Map<String, Object> pay(String key, int cents) {
        List<Map<String, Object>> found = db.queryForList("SELECT id, cents FROM payments WHERE idempotency_key = ?", key);
        if (!found.isEmpty()) {
            return found.get(0);
        }
        return db.queryForMap("INSERT INTO payments (idempotency_key, cents) VALUES (?, ?) RETURNING id, cents", key, cents);
    }
}
