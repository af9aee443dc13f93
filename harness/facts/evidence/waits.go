package evidence

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/common/model"
)

// PoolWaits is how often, and for how long in total, requests have waited for a connection since the server started.
type PoolWaits struct {
	Count int64
	Time  time.Duration
}

// These metrics of the bundled server have one sample for each pool.
const (
	metricWaits    = "db_pool_waits"
	metricWaitTime = "db_pool_wait_seconds"
)

// ReadPoolWaits reads the sum over all pools of one server. A URL without a path means its /metrics. published is false if the server has no such metrics.
func ReadPoolWaits(ctx context.Context, address string) (w PoolWaits, published bool, err error) {
	samples, err := scrape(ctx, address)
	if err != nil {
		return w, false, fmt.Errorf("scrape pool waits: %w", err)
	}
	for _, s := range samples {
		switch s.Metric[model.MetricNameLabel] {
		case metricWaits:
			w.Count += int64(s.Value)
		case metricWaitTime:
			w.Time += time.Duration(float64(s.Value) * float64(time.Second))
			published = true
		}
	}
	return w, published, nil
}
