package stripe

import (
	"errors"
	"net/http/httptest"
	"testing"

	sdk "github.com/stripe/stripe-go/v87"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
)

func clientOf(t *testing.T, a *Account) *sdk.Client {
	server := httptest.NewServer(&callkey.Replayer{Account: true, Next: a})
	t.Cleanup(server.Close)
	backends := sdk.NewBackendsWithConfig(&sdk.BackendConfig{URL: &server.URL, LeveledLogger: &sdk.LeveledLogger{}})
	return sdk.NewClient("sk_test_1", sdk.WithBackends(backends))
}

// must is for calls on whose answers the rest of a test depends.
func must[T any](answer T, err error) T {
	if err != nil {
		panic(err)
	}
	return answer
}

func TestTheSDKForGoTakesAndReturnsMoney(t *testing.T) {
	ctx, client := t.Context(), clientOf(t, new(Account))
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

func TestTheSDKForGoReadsAPaidCheckoutAndItsSubscription(t *testing.T) {
	ctx, client := t.Context(), clientOf(t, &Account{CustomerPays: true})
	customer := must(client.V1Customers.Create(ctx, &sdk.CustomerCreateParams{
		Email: new("a@example.test"), Name: new("true"), Address: &sdk.AddressParams{PostalCode: new("12345")},
	}))
	price := must(client.V1Prices.Create(ctx, &sdk.PriceCreateParams{
		Currency: new("eur"), UnitAmount: sdk.Int64(700), ProductData: &sdk.PriceCreateProductDataParams{Name: new("Pro")},
		Recurring: &sdk.PriceCreateRecurringParams{Interval: new("month"), IntervalCount: sdk.Int64(1)},
	}))
	made := must(client.V1CheckoutSessions.Create(ctx, &sdk.CheckoutSessionCreateParams{
		Mode: new("subscription"), Customer: &customer.ID, AllowPromotionCodes: new(true),
		LineItems:        []*sdk.CheckoutSessionCreateLineItemParams{{Price: &price.ID, Quantity: sdk.Int64(2)}},
		SubscriptionData: &sdk.CheckoutSessionCreateSubscriptionDataParams{Metadata: map[string]string{"team": "7"}},
	}))
	if made.PaymentStatus != "unpaid" || made.AmountTotal != 1400 {
		t.Errorf("the new session: %+v", made)
	}
	s := must(client.V1CheckoutSessions.Retrieve(ctx, made.ID, &sdk.CheckoutSessionRetrieveParams{
		Expand: sdk.StringSlice([]string{"line_items.data.price.product", "subscription.latest_invoice", "customer"}),
	}))
	if s.PaymentStatus != "paid" || s.LineItems.Data[0].Price.Product.Name != "Pro" || s.Customer.Email != "a@example.test" {
		t.Errorf("the paid session: %s", s.LastResponse.RawJSON)
	}
	if sub := s.Subscription; sub.Status != "active" || sub.Metadata["team"] != "7" || sub.LatestInvoice.AmountPaid != 1400 ||
		sub.Items.Data[0].CurrentPeriodEnd <= sub.StartDate {
		t.Errorf("its subscription: %s", s.LastResponse.RawJSON)
	}
	if ended := must(client.V1Subscriptions.Cancel(ctx, s.Subscription.ID, nil)); ended.Status != "canceled" {
		t.Errorf("after the cancellation: %s", ended.Status)
	}
}

func TestTheSDKForGoSavesACardBillsAndPaysOut(t *testing.T) {
	ctx, client := t.Context(), clientOf(t, new(Account))
	customer, eur := new("cus_seeded"), new("eur")
	setup := must(client.V1SetupIntents.Create(ctx, &sdk.SetupIntentCreateParams{
		Customer: customer, PaymentMethod: new("pm_card_visa"), Confirm: new(true),
	}))
	cards := client.V1Customers.ListPaymentMethods(ctx, &sdk.CustomerListPaymentMethodsParams{Customer: customer}).Data()
	if setup.Status != "succeeded" || len(cards) != 1 || cards[0].Card.Last4 != "4242" {
		t.Errorf("set-up intent %s, cards %+v", setup.Status, cards)
	}
	invoice := must(client.V1Invoices.Create(ctx, &sdk.InvoiceCreateParams{Customer: customer, AutoAdvance: new(false)}))
	must(client.V1InvoiceItems.Create(ctx, &sdk.InvoiceItemCreateParams{
		Customer: customer, Invoice: &invoice.ID, Amount: sdk.Int64(300), Currency: eur,
	}))
	if invoice = must(client.V1Invoices.Pay(ctx, invoice.ID, nil)); invoice.Status != "paid" || invoice.AmountPaid != 300 {
		t.Errorf("invoice: %s", invoice.LastResponse.RawJSON)
	}
	if _, err := client.V1Invoices.Pay(ctx, invoice.ID, nil); err == nil {
		t.Error("an invoice was paid twice")
	}
	transfer := must(client.V1Transfers.Create(ctx, &sdk.TransferCreateParams{Amount: sdk.Int64(200), Currency: eur, Destination: new("acct_1")}))
	reversal := &sdk.TransferReversalCreateParams{ID: &transfer.ID}
	if taken := must(client.V1TransferReversals.Create(ctx, reversal)); taken.Amount != 200 {
		t.Errorf("reversal: %+v", taken)
	}
	if _, err := client.V1TransferReversals.Create(ctx, reversal); err == nil {
		t.Error("a transfer was reversed twice")
	}
	if payout := must(client.V1Payouts.Create(ctx, &sdk.PayoutCreateParams{Amount: sdk.Int64(100), Currency: eur})); payout.Status != "pending" {
		t.Errorf("payout: %+v", payout)
	}
	if coupon := must(client.V1Coupons.Create(ctx, &sdk.CouponCreateParams{ID: new("TEN"), PercentOff: new(10.5)})); coupon.PercentOff != 10.5 {
		t.Errorf("a plain object: %+v", coupon)
	}
	_, err := client.V1PaymentIntents.Create(ctx, &sdk.PaymentIntentCreateParams{
		Amount: sdk.Int64(1), Currency: eur, Confirm: new(true), PaymentMethod: new("pm_card_chargeDeclined"),
	})
	if refused, is := errors.AsType[*sdk.Error](err); !is || refused.Type != sdk.ErrorTypeCard || refused.HTTPStatusCode != 402 {
		t.Errorf("a declined card: %v", err)
	}
}
