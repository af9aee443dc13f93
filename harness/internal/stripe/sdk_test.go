package stripe

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	sdk "github.com/stripe/stripe-go/v85"

	"github.com/idemstorm/idemstorm/harness/internal/callkey"
)

func TestTheSDKForGoTakesAndReturnsMoney(t *testing.T) {
	server := httptest.NewServer(&callkey.Replayer{Account: true, Next: New(http.NotFoundHandler())})
	defer server.Close()
	backends := sdk.NewBackendsWithConfig(&sdk.BackendConfig{URL: &server.URL, LeveledLogger: &sdk.LeveledLogger{}})
	ctx, client := t.Context(), sdk.NewClient("sk_test_1", sdk.WithBackends(backends))
	pay := func(cents int64) (*sdk.PaymentIntent, error) {
		params := &sdk.PaymentIntentCreateParams{Amount: &cents, Currency: sdk.String("eur"), Confirm: sdk.Bool(true)}
		params.SetIdempotencyKey("cart-7")
		return client.V1PaymentIntents.Create(ctx, params)
	}
	first, err := pay(900)
	if err != nil || first.Status != sdk.PaymentIntentStatusSucceeded || first.LatestCharge == nil {
		t.Fatalf("payment: %+v, %v", first, err)
	}
	if again, err := pay(900); err != nil || again.ID != first.ID {
		t.Errorf("the same payment again: %+v, %v", again, err)
	}
	var refused *sdk.Error
	if _, err := pay(1); !errors.As(err, &refused) || refused.Type != sdk.ErrorTypeIdempotency {
		t.Errorf("another amount under the key: %v", err)
	}

	refund := &sdk.RefundCreateParams{PaymentIntent: &first.ID}
	if made, err := client.V1Refunds.Create(ctx, refund); err != nil || made.Amount != 900 || made.Charge.ID != first.LatestCharge.ID {
		t.Errorf("refund: %+v, %v", made, err)
	}
	if _, err := client.V1Refunds.Create(ctx, refund); !errors.As(err, &refused) || refused.Code != sdk.ErrorCodeChargeAlreadyRefunded {
		t.Errorf("a second refund: %v", err)
	}
	if charge, err := client.V1Charges.Retrieve(ctx, first.LatestCharge.ID, nil); err != nil || !charge.Refunded {
		t.Errorf("the refunded charge: %+v, %v", charge, err)
	}

	charge, err := client.V1Charges.Create(ctx, &sdk.ChargeCreateParams{Amount: sdk.Int64(500), Currency: sdk.String("eur")})
	if err != nil || !charge.Paid || charge.Amount != 500 {
		t.Errorf("charge: %+v, %v", charge, err)
	}
	session, err := client.V1CheckoutSessions.Create(ctx, &sdk.CheckoutSessionCreateParams{
		Mode: sdk.String("payment"), Metadata: map[string]string{"cart": "7"},
	})
	if err != nil || session.URL == "" || session.Metadata["cart"] != "7" {
		t.Errorf("checkout session: %+v, %v", session, err)
	}
}
