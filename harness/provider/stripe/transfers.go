package stripe

import "time"

func transferRules() rules {
	return rules{
		required: []string{"amount", "currency", "destination"},
		defaults: object{"reversed": false, "amount_reversed": int64(0)},
		adopt:    adoptAmount,
	}
}

// createReversal never takes back more than was transferred.
func createReversal(a *Account, reversal, p object) *refusal {
	transfer, refused := a.find(transfers, p.text("transfer"))
	if refused != nil {
		return refused
	}
	if transfer["reversed"] == true {
		return &refusal{Message: "nothing of the transfer is left"}
	}
	taken := transfer.number("amount_reversed")
	amount, refused := a.part(transfer, transfer.number("amount")-taken, p)
	if refused != nil {
		return refused
	}
	transfer["amount_reversed"], transfer["reversed"] = taken+amount, taken+amount == transfer.number("amount")
	reversal["amount"], reversal["currency"] = amount, transfer["currency"]
	return nil
}

func payoutRules() rules {
	return rules{
		required: []string{"amount", "currency"},
		defaults: object{
			"status": "pending", "method": "standard", "type": "bank_account", "automatic": false,
			"arrival_date": time.Now().AddDate(0, 0, 2).Unix(),
		},
		adopt: func(a *Account, payout object, states []string) {
			if adoptAmount(a, payout, states); states == nil {
				payout["status"] = paid
			}
		},
		steps: map[string]step{"POST cancel": {do: set(object{"status": canceled}), from: []string{"pending"}}},
	}
}
