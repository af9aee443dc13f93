package unnamed

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Network is what a result says about the network of a service.
func Network(t target.Target) verdict.Network {
	if t.PathArgument() == "" {
		return verdict.Network{}
	}
	n := verdict.Network{Changed: changedOf(t).all(), Unnamed: usesOf(t).all()}
	n.Why, n.Command = whyUnsealedWithCommand(t)
	if n.Sealed = n.Why == ""; n.Sealed {
		n.Allowed, n.Writable = splitAllowed(t.Allow)
		n.Downloads = t.Downloads()
	} else {
		n.Guarded = isClosed(t) && netwatch.CanRefuse()
	}
	if t.WantsSeal() {
		n.NoView = WhyFilesChange(t)
		n.View = n.NoView == ""
	}
	return n
}

// isClosed says whether unnamed connections are refused. A program such as docker must reach its daemon.
func isClosed(t target.Target) bool { return t.WantsSeal() && outsider(t) == "" }

// whyUnsealed says why a service does not run in the sealed network, and how to change that; "" if it does.
func whyUnsealed(t target.Target) string {
	why, _ := whyUnsealedWithCommand(t)
	return why
}

func whyUnsealedWithCommand(t target.Target) (why, command string) {
	if why := whyUnsealedAnywhere(t); why != "" {
		return why, ""
	}
	if err := seal.Available(); err != nil {
		advice, command := howToSeal(err)
		return err.Error() + "; " + advice, command
	}
	return "", ""
}

// whyUnsealedAnywhere gives the reasons that do not depend on the machine's kernel.
func whyUnsealedAnywhere(t target.Target) string {
	switch {
	case t.Running():
		return "the service runs already"
	case t.PathArgument() == "":
		return "the server is part of Idemstorm"
	case !t.WantsSeal():
		return "sealed is false"
	}
	if program := outsider(t); program != "" {
		return program + " starts its programs outside the test's network; start the service without " + program
	}
	return ""
}

// outsiders hand their work to a daemon, or need privileges that a sealed process cannot gain.
var outsiders = []string{"docker", "docker-compose", "podman", "podman-compose", "nerdctl", "sudo", "doas"}

// outsider is the first such program that a command begins with; "" for none.
func outsider(t target.Target) string {
	for _, command := range t.CommandLines() {
		if isOutsider(command) {
			return filepath.Base(command[0])
		}
	}
	return ""
}

func isOutsider(command []string) bool {
	path, _ := exec.LookPath(command[0]) // its start reports a program that is missing
	return slices.Contains(outsiders, filepath.Base(command[0])) || netwatch.GainsPrivileges(path)
}

// outsiderFailed matches what these programs write, or dial, when a script calls them inside the seal.
var outsiderFailed = regexp.MustCompile(
	`(?i)\b(sudo|doas): |(docker|podman|containerd)\.sock|docker daemon|newuidmap|snap-confine|snapd\.socket`)

// deniedWrite matches the error with which Landlock refuses a write.
var deniedWrite = regexp.MustCompile(`(?i)\bEACCES\b|permission denied`)

// Explain adds to a failure of the service what the network may have to do with it.
func (g *Guard) Explain(failure error) error {
	if g == nil || !g.closed || failure == nil || errors.Is(failure, context.Canceled) {
		return failure
	}
	refused := g.refused()
	dialled := slices.ContainsFunc(refused, func(c Connection) bool { return outsiderFailed.MatchString(c.Addr) })
	switch {
	case dialled || outsiderFailed.MatchString(failure.Error()):
		return fmt.Errorf("%w; sudo, docker, podman and snaps do not work in the sealed network: start the service "+
			"without them, or write sealed: false (--sealed=false) and set IDEMSTORM_NO_SECCOMP=1", failure)
	case g.Copy != nil && deniedWrite.MatchString(failure.Error()):
		return fmt.Errorf("%w. Without namespaces, the service may write only to a copy of your project and to TMPDIR. "+
			"If it may change another file or folder, write its path under allow (--allow)", failure)
	case len(refused) > 0:
		failure = fmt.Errorf("%w; %s", failure, g.nameRefused(refused))
		download := slices.ContainsFunc(refused, func(c Connection) bool { return g.mayDownloadIfAsked(c.Identity) })
		if download && !g.sealed && !g.target.AsksForDownloads() {
			return fmt.Errorf("%w. If the start may reach any other machine, write start.downloads: true (--downloads)", failure)
		}
	case g.starting.Err() == nil && g.withheld.Load() != nil:
		return fmt.Errorf("%w. The test answered in place of %s, because only reads without credentials pass as downloads. "+
			"If the test may reach it, write allow: [%[2]q]", failure, *g.withheld.Load())
	case !g.sealed && errors.Is(failure, launch.ErrFixedPort):
		return fmt.Errorf("%w. The network is not sealed: %s", failure, whyUnsealed(g.target))
	}
	return failure
}

func (g *Guard) refused() []Connection {
	return slices.DeleteFunc(g.Unnamed(), func(c Connection) bool { return !c.Use.Refused })
}

// Refusals names the connections that were refused so far, and says what to write; "" if there are none.
func (g *Guard) Refusals() string {
	if refused := g.refused(); len(refused) > 0 {
		return g.nameRefused(refused)
	}
	return ""
}

func (g *Guard) nameRefused(refused []Connection) string {
	if at := slices.IndexFunc(refused, func(c Connection) bool { return c.Kind != "" }); at >= 0 {
		return refused[at].Trespass() // allow is no advice for a store
	}
	refused = refused[:min(len(refused), mostNamed)]
	return fmt.Sprintf("Idemstorm refused a connection to %s. %s", namesOf(refused), g.advise(refused))
}

func namesOf(connections []Connection) string {
	var names []string
	for _, c := range connections {
		names = append(names, c.Identity.String())
	}
	return strings.Join(names, " and to ")
}

// mostNamed bounds the addresses in one error.
const mostNamed = 3
