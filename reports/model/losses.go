package model

import (
	"cmp"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// How many lost orders each format shows; run.json has them all.
const (
	MostLostTerminal = 10
	MostLostMarkdown = 40
	MostLostHTML     = 1000
)

// LossTable lists the orders that were acknowledged and lost, as far as a format shows them.
type LossTable struct {
	Title  string
	Stated string
	Rows   []lossRow
	More   int64
}

type lossRow struct{ Key, User, Endpoint, Order, Acknowledged, Before, Afterwards string }

// NewLossTable is nil if the scenario allows no loss. Its title has the full count, even if that is zero.
func NewLossTable(l *verdict.Losses, most int) *LossTable {
	if l == nil {
		return nil
	}
	t := &LossTable{Title: "Orders that were confirmed and then lost: " + wording.Count(int64(len(l.Orders))), Stated: "The scenario allows this: " + l.Stated + "."}
	for i, o := range l.Orders {
		if i == most {
			t.More = int64(len(l.Orders) - most)
			break
		}
		row := lossRow{
			Key: cmp.Or(o.Key, wording.Dash), User: strconv.FormatInt(o.User, 10), Endpoint: o.Endpoint, Order: o.Order,
			Acknowledged: wording.Duration(time.Duration(o.AckedNS)), Before: wording.Duration(time.Duration(o.BeforeNS)), Afterwards: "gone",
		}
		if o.Again {
			row.Afterwards = "executed again"
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}
