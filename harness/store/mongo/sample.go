package mongostore

import (
	"context"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Sample implements capture.Backdater.
func (s *mongoServer) Sample(ctx context.Context, sample capture.Sample) (values []string, _ error) {
	for _, c := range s.collections {
		if c.Name != sample.Table {
			continue
		}
		var found []bson.Raw
		cursor, err := c.source.Aggregate(ctx, sampling(sample))
		if err == nil {
			err = cursor.All(ctx, &found)
		}
		if err != nil {
			return nil, err
		}
		for _, document := range found {
			values = append(values, fmt.Sprint(plainValue(document.Lookup("value"))))
		}
	}
	return values, nil
}

func sampling(s capture.Sample) bson.A {
	rank := bson.A{}
	for column, weight := range s.Weights {
		isEqual := bson.M{"$in": bson.A{"$" + column, bson.M{"$literal": equalTo(s.Value(column))["$in"]}}}
		rank = append(rank, bson.M{"$cond": bson.A{isEqual, weight, 0}})
	}
	return bson.A{
		bson.M{"$match": filterOf(s.Group)},
		bson.M{"$project": bson.M{"value": "$" + s.Column, "rank": bson.M{"$add": rank}}},
		bson.M{"$match": bson.M{"value": bson.M{"$ne": nil}}},
		bson.M{"$sort": bson.D{{Key: "rank", Value: -1}, {Key: "value", Value: 1}}},
		bson.M{"$limit": capture.MostSampled},
	}
}
