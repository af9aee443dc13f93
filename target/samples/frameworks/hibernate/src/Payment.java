import javax.persistence.Column;
import javax.persistence.Entity;
import javax.persistence.GeneratedValue;
import javax.persistence.GenerationType;
import javax.persistence.Id;
import javax.persistence.Table;

@Entity
@Table(schema = "billing", name = "payments")
public class Payment {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    public Integer id;

    @Column(name = "idempotency_key")
    public String key;

    public int cents;

    protected Payment() {}

    public Payment(String key, int cents) {
        this.key = key;
        this.cents = cents;
    }
}
