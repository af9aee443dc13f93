import javax.persistence.EntityManager;
import javax.persistence.EntityManagerFactory;

/** BUG=find-first: two requests look at the same time, and neither finds the other's payment. No unique key protects the table. */
public class FindFirstPayments extends Payments {
    private final EntityManagerFactory factory;

    public FindFirstPayments(EntityManagerFactory factory) {
        super(factory);
        this.factory = factory;
        EntityManager db = factory.createEntityManager();
        db.getTransaction().begin();
        db.createNativeQuery("ALTER TABLE billing.payments DROP CONSTRAINT IF EXISTS payments_idempotency_key_key").executeUpdate();
        db.getTransaction().commit();
        db.close();
    }

    @Override
    public Payment pay(String key, int cents) {
        EntityManager db = factory.createEntityManager();
        try {
            db.getTransaction().begin();
            Payment payment = find(db, key);
            if (payment == null) {
                payment = new Payment(key, cents);
                db.persist(payment);
            }
            db.getTransaction().commit();
            return payment;
        } finally {
            db.close();
        }
    }
}
