package database

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A pooler such as PgBouncer rejects settings in the startup message, so they are set right after connecting. That
// works with session pooling, where a connection keeps its server and the pooler resets the settings before reusing it.
// With transaction pooling, each transaction may get another server. Settings would then leak to other clients, the
// migration lock would not be held, and a former owner's connections could not be identified. Such a pooler is
// rejected, and detectPooler changes no settings until it knows the mode.

// errTransactionPooling means that the pooler gives each transaction another server.
var errTransactionPooling = errors.New("the connection pooler is in transaction mode, which is not supported: " +
	"set pool_mode = session for this database, with a pool_size of --store-connections + 4 per node, or connect directly to Postgres")

// isUnsupportedParameter reports whether err is a pooler's rejection of a connection's settings.
func isUnsupportedParameter(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && e.Code == "08P01" && strings.Contains(e.Message, "unsupported startup parameter")
}

// detectPooler reports whether there is a pooler in front of Postgres, and returns an error if it cannot be used. It
// ignores an unreachable server.
func detectPooler(ctx context.Context, cfg Config) (pooler bool, err error) {
	c, err := postgresConfig(cfg)
	if err != nil || cfg.setPassword(ctx, c.ConnConfig) != nil {
		return false, nil // connecting will report the error
	}
	const probe = "1501" // differs from our own value, which release 700ff08 may have set for the role
	c.ConnConfig.AfterConnect = nil
	c.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = probe
	first, err := pgx.ConnectConfig(ctx, c.ConnConfig)
	switch {
	case err == nil: // a pooler that is configured to ignore settings accepts and drops them
		var applied bool
		err := first.QueryRow(ctx, "SELECT current_setting('idle_in_transaction_session_timeout') = '"+probe+"ms'",
			pgx.QueryExecModeSimpleProtocol).Scan(&applied)
		_ = first.Close(ctx)
		if err != nil || applied {
			return false, nil
		}
	case !isUnsupportedParameter(err):
		return false, nil
	}
	extractSettings(c.ConnConfig)
	var servers [2]int
	for i := range servers { // keep the first connection open and idle
		conn, err := pgx.ConnectConfig(ctx, c.ConnConfig)
		if err != nil {
			return true, nil
		}
		defer conn.Close(ctx)
		if err := conn.QueryRow(ctx, "SELECT pg_backend_pid()", pgx.QueryExecModeSimpleProtocol).Scan(&servers[i]); err != nil {
			return true, nil
		}
	}
	if servers[0] == servers[1] {
		return true, fmt.Errorf("%w: %w", ErrMisconfigured, errTransactionPooling)
	}
	return true, nil
}

// extractSettings removes the settings that a pooler rejects from the startup message, and returns the statements that
// set them.
func extractSettings(c *pgx.ConnConfig) (set []string) {
	for name, value := range c.RuntimeParams {
		switch name {
		case "application_name", "client_encoding", "datestyle", "timezone", "standard_conforming_strings":
			continue
		case "options":
			for _, option := range optionPattern.FindAllStringSubmatch(value, -1) {
				set = append(set, setConfigSQL(strings.ReplaceAll(option[1], "-", "_"), escaped.ReplaceAllString(option[2], "$1")))
			}
		default:
			set = append(set, setConfigSQL(name, value))
		}
		delete(c.RuntimeParams, name)
	}
	return set
}

var (
	// optionPattern matches a setting in libpq's options: "-c NAME=VALUE" or "--NAME=VALUE", with a backslash before a space.
	optionPattern = regexp.MustCompile(`(?:-c\s*|--)([\w.-]+)=((?:\\.|[^\s\\])*)`)
	escaped       = regexp.MustCompile(`\\(.)`)
)

// setConfigSQL returns a statement that interprets a value as the startup message does. SET would treat a list as a
// single name.
func setConfigSQL(name, value string) string {
	quote := func(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
	return "SELECT set_config(" + quote(name) + ", " + quote(value) + ", false)"
}
