package testbed

import (
	"cmp"
	"maps"
	"os"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/provider/aws"
)

// hideAWS gives made-up credentials to a service that uses the simulated SQS. So it does to one that lacks the seal
// that it asks for, and may reach nothing outside.
func (b *Testbed) hideAWS() (err error) {
	t := b.served()
	simulated := t.Starts(aws.SQS)
	if t.Running() || !simulated && (!b.guard.LacksSeal() || len(t.Allow) > 0) {
		return nil
	}
	if b.awsFiles, err = tempdir.New("idemstorm-aws-"); err != nil {
		return err
	}
	lookup := func(name string) string { return cmp.Or(t.Project().Lookup(name), os.Getenv(name)) }
	variables, err := aws.MadeUpProfiles(b.awsFiles.Path, lookup)
	if err != nil {
		return err
	}
	if simulated || lookup("AWS_ACCESS_KEY_ID") != "" { // otherwise a key might turn a feature of the service on
		maps.Copy(variables, aws.MadeUpKeys())
	}
	if simulated {
		variables["AWS_REGION"], variables["AWS_DEFAULT_REGION"] = aws.Region(lookup), aws.Region(lookup)
		variables["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] = "false"
	}
	b.addresses.Stores = variables
	return nil
}
