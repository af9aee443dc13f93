package workload

import (
	"fmt"
	"time"
)

// Std returns d as a time.Duration.
func (d Duration) Std() time.Duration { return time.Duration(d) }

// String is the form that scenario files use.
func (d Duration) String() string { return time.Duration(d).String() }

// MarshalText writes "250ms"; it serves JSON and YAML.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads "250ms" or "2s". It refuses a number without a unit.
func (d *Duration) UnmarshalText(b []byte) error {
	v, err := time.ParseDuration(string(b))
	if err != nil {
		return fmt.Errorf("%q is not a duration such as 250ms or 2s", b)
	}
	*d = Duration(v)
	return nil
}

// Example says what a scenario may have here.
func (Duration) Example() string { return "write a duration, such as 250ms or 2s" }
