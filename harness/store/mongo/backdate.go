package mongostore

import (
	"context"
	"errors"
	"time"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Backdate implements capture.Backdater. A change shows a date as a text, so the server tells them apart.
func (s *mongoServer) Backdate(ctx context.Context, lease effect.Lease) (err error) {
	filter, set, steps := bson.M{}, bson.M{}, bson.M{}
	for _, t := range lease.Times {
		is, earlier, field := gjson.Parse(t.Is), gjson.Parse(t.Earlier), "$"+t.Column
		filter[t.Column] = equalTo(is)
		switch {
		case t.Is == t.Earlier: // it only names the document
		case is.Type == gjson.Number:
			steps[t.Column] = int(earlier.Int() - is.Int())
			set[t.Column] = bson.M{"$add": bson.A{field, steps[t.Column]}}
		default:
			isDate := bson.M{"$eq": bson.A{bson.M{"$type": field}, "date"}}
			then, _ := time.Parse(time.RFC3339Nano, earlier.Str) // only a date needs it
			set[t.Column] = bson.M{"$cond": bson.A{isDate, then, earlier.Str}}
		}
	}
	var update any = bson.A{bson.M{"$set": set}}
	if len(steps) == len(set) { // unlike a pipeline, this reaches into an array
		update = bson.M{"$inc": steps}
	}
	for _, c := range s.collections {
		if c.Name == lease.Table && len(set) > 0 {
			_, failed := c.source.UpdateMany(ctx, filter, update)
			err = errors.Join(err, failed)
		}
	}
	return err
}

// equalTo matches each value that a change shows as this one.
func equalTo(value gjson.Result) bson.M {
	if value.Type == gjson.Number {
		return bson.M{"$in": bson.A{value.Int(), value.Float()}}
	}
	forms := bson.A{value.Str}
	date, err := time.Parse(time.RFC3339Nano, value.Str)
	if err == nil {
		forms = append(forms, date)
	}
	id, err := bson.ObjectIDFromHex(value.Str)
	if err == nil {
		forms = append(forms, id)
	}
	return bson.M{"$in": forms}
}
