import java.util.Map;

public interface Payments {
    /** Makes the payment of a key, or finds it. */
    Map<String, Object> pay(String key, int cents);
}
