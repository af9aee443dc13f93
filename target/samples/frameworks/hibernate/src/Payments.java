import java.util.List;
import javax.persistence.EntityManager;
import javax.persistence.EntityManagerFactory;
import javax.persistence.PersistenceException;

public class Payments {
    private final EntityManagerFactory factory;

    public Payments(EntityManagerFactory factory) {
        this.factory = factory;
    }

    /** Makes the payment of a key, or finds it. */
    public Payment pay(String key, int cents) {
        EntityManager db = factory.createEntityManager();
        try {
            db.getTransaction().begin();
            Payment payment = new Payment(key, cents);
            db.persist(payment); // a duplicate waits here until the first request has committed, and then fails
            db.getTransaction().commit();
            return payment;
        } catch (PersistenceException failed) {
            db.getTransaction().rollback();
            db.clear();
            Payment first = find(db, key);
            if (first == null) {
                throw failed;
            }
            return first;
        } finally {
            db.close();
        }
    }

    static Payment find(EntityManager db, String key) {
        List<Payment> found = db.createQuery("SELECT p FROM Payment p WHERE p.key = :key", Payment.class).setParameter("key", key).getResultList();
        return found.isEmpty() ? null : found.get(0);
    }
}
