package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
)

// risk says what a test can harm where nothing can refuse a connection.
func risk(why string) string {
	return "nothing can refuse a connection here, because " + why + ". If your service or its migration takes the address " +
		"of a store from its code or a config file, or lets .env override the environment, the test changes your own data"
}

var errNoAgreement = errors.New("nothing was run. Stop your own stores, or check where the service gets their addresses; " +
	"then add --unguarded")

// agree asks before the first command of a new target file runs. Only the code of a service could show that it reaches
// no store of the user, so it asks whatever the project's variables say.
func (f *curlFlags) agree(ctx context.Context, w io.Writer, why string) error {
	if why == "" || f.unguarded || !f.drafted {
		return nil
	}
	f.warned = true
	if warn(risk(why)); hasUser() && newPrompt(w, f.save).agrees(ctx) {
		return nil
	}
	return fmt.Errorf("%s was not saved, and %w", f.save, errNoAgreement)
}

func (p prompt) agrees(ctx context.Context) bool {
	key, _ := p.read(ctx, "If you are not sure, stop your own stores first. Press y to run the test, or any other key to stop: ")
	return strings.EqualFold(key, "y")
}
