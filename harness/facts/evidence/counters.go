package evidence

import (
	"context"
	"fmt"
	"strings"

	"github.com/prometheus/common/model"
)

// counterPrefix is the prefix of the contract's counters (section 7).
const counterPrefix = "idempotency_"

// Counters scrapes every replica and sums the contract's counters, as `name{endpoint="…"}`. A URL without a path means its /metrics. It returns an error
// if one replica cannot be read, because the sums would be wrong.
func Counters(ctx context.Context, urls []string) (map[string]float64, error) {
	sum := map[string]float64{}
	for _, address := range urls {
		samples, err := scrape(ctx, address)
		if err != nil {
			return nil, fmt.Errorf("scrape counters: %w", err)
		}
		for _, s := range samples {
			name := string(s.Metric[model.MetricNameLabel])
			if strings.HasPrefix(name, counterPrefix) && strings.HasSuffix(name, "_total") {
				sum[CounterName(name, string(s.Metric["endpoint"]))] += float64(s.Value)
			}
		}
	}
	return sum, nil
}

// CounterName is the key in Set.Counters of one counter and endpoint.
func CounterName(name, endpoint string) string {
	return fmt.Sprintf("%s{endpoint=%q}", name, endpoint)
}
