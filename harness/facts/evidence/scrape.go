package evidence

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// scrape reads the samples of a server's metrics page. An address without a path means its /metrics.
func scrape(ctx context.Context, address string) (model.Vector, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	if strings.Trim(u.Path, "/") == "" {
		u.Path = "/metrics"
	}
	page, err := fetch(ctx, u.String())
	if err != nil {
		return nil, err
	}
	samples, err := parseMetrics(page)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", u, err)
	}
	return samples, nil
}

// parseMetrics reads the Prometheus text format.
func parseMetrics(page []byte) (model.Vector, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(page))
	if err != nil {
		return nil, err
	}
	return expfmt.ExtractSamples(&expfmt.DecodeOptions{}, slices.Collect(maps.Values(families))...)
}
