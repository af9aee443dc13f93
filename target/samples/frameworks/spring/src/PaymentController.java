import java.util.Collections;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class PaymentController {
    private final Payments payments;

    public PaymentController(Payments payments) {
        this.payments = payments;
    }

    @PostMapping("/payments")
    public ResponseEntity<?> pay(@RequestHeader("Idempotency-Key") String key, @RequestBody Map<String, Integer> body) {
        Map<String, Object> payment = payments.pay(key, body.get("cents"));
        if (!payment.get("cents").equals(body.get("cents"))) {
            return ResponseEntity.unprocessableEntity().body(Collections.singletonMap("error", "this key belongs to another payment"));
        }
        return ResponseEntity.status(HttpStatus.CREATED).body(payment);
    }
}
