package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/bundled"
	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/migrations"
)

func newMigrateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "migrate", Short: "Migrate the bundled server's schema up or down",
		Long: `Migrate changes the tables of the bundled server's database with the numbered migrations in this program. Scenarios
migrate their own databases automatically.`,
		Example: `  idemstorm migrate up --dsn postgres://localhost/orders
  idemstorm migrate status --dsn postgres://localhost/orders`,
	}

	var dsn string
	var asJSON bool
	status := &cobra.Command{
		Use: "status", Short: "Show which migrations are applied", Args: cobra.NoArgs,
		Long:    "Status lists all migrations of this program and shows which are applied to the database. It changes nothing.",
		Example: "  idemstorm migrate status --dsn postgres://localhost/orders",
		RunE: func(cmd *cobra.Command, _ []string) error {
			url, err := bundled.DatabaseURL(dsn)
			if err != nil {
				return err
			}
			states, err := migrations.Status(cmd.Context(), url)
			if err != nil {
				return exitcode.With(verdict.ExitUnreachable, err)
			}
			if asJSON {
				return console.PrintJSON(cmd.OutOrStdout(), states)
			}
			for _, s := range states {
				applied := "-"
				if s.Applied {
					applied = "applied"
				}
				if _, err := fmt.Fprintf(cmd.OutOrStdout(), "%04d  %-8s %s\n", s.Version, applied, s.Name); err != nil {
					return err
				}
			}
			return nil
		},
	}
	dsnFlag(status, &dsn)
	status.Flags().BoolVar(&asJSON, "json", false, "print JSON")

	cmd.AddCommand(
		newMigrateStep("up", "Apply all missing migrations", "Existing data is kept. A second call changes nothing.", migrations.Up),
		newMigrateStep("down", "Undo all migrations", "This drops the bundled server's tables and their data.", migrations.Down),
		status,
	)
	return cmd
}

func newMigrateStep(name, short, more string, step func(context.Context, string) (int, error)) *cobra.Command {
	var dsn string
	cmd := &cobra.Command{
		Use: name, Short: short, Args: cobra.NoArgs,
		Long:    short + ", and print their number. " + more,
		Example: "  idemstorm migrate " + name + " --dsn postgres://localhost/orders",
		RunE: func(cmd *cobra.Command, _ []string) error {
			url, err := bundled.DatabaseURL(dsn)
			if err != nil {
				return err
			}
			n, err := step(cmd.Context(), url)
			if err != nil {
				return exitcode.With(verdict.ExitUnreachable, err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: %d migrations\n", name, n)
			return err
		},
	}
	dsnFlag(cmd, &dsn)
	return cmd
}
