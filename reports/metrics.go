package reports

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/metrics"
	"github.com/idemstorm/idemstorm/reports/model"
)

// SaveMetrics writes the results of runs in the Prometheus text format, as node_exporter's textfile collector reads them: whole or not at
// all. Every value is a gauge of the last run of a scenario; times are in seconds.
func SaveMetrics(path string, runs ...verdict.Run) error {
	registry := prometheus.NewRegistry()
	gauges := metrics.NewRunMetrics(registry)
	for _, r := range model.EscapeRuns(runs) {
		gauges.Set(r)
	}
	if err := prometheus.WriteToTextfile(path, registry); err != nil {
		return fmt.Errorf("write the metrics: %w", err)
	}
	return nil
}
