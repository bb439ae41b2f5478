package main

import (
	"context"
	"fmt"

	"go.mau.fi/util/random"

	"session-manager/node/importexport"
	"session-manager/node/importexport/whatsmeowdb"
	"session-manager/node/ownership"
)

const notExported = "Its undelivered events, outbox, messages, settings, webhooks, opt-outs, bot pauses and disappearing timers stay here."

type exportCmd struct {
	Clientes       []string `arg:"" name:"account"`
	To             string   `required:""`
	ToPasswordFile string   `type:"path"`
	keyedStoreFlags
}

// Help returns the detailed help text.
func (c *exportCmd) Help() string { return exportHelp }

// Run moves accounts to another gateway, or to a file for another cluster.
func (c *exportCmd) Run(ctx context.Context, s streams) error {
	clientes := make([]ownership.Cliente, len(c.Clientes))
	for i, text := range c.Clientes {
		var err error
		if clientes[i], err = ownership.ParseCliente(text); err != nil {
			return usageError{err}
		}
	}

	// Opening the store may upgrade it, so a mistake in --to must be found first.
	to, displayName, err := openDestination(ctx, c.To, c.ToPasswordFile)
	if err != nil {
		return err
	}
	defer to.Close()

	next := "You can start the other gateway, or import the account into another cluster."
	if whatsmeowdb.IsNewFile(displayName) { // the name may be a typo for a gateway's file
		next = "This is a new file, with the only copy of the account's keys. Pass it to 'import --from'."
	}

	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()

	e := &importexport.Export{Destination: to, Store: st.Exporter, Place: displayName, Run: random.String(16)}
	return moveEach(ctx, s, clientes, func(cliente ownership.Cliente) error {
		m, err := e.Execute(ctx, cliente)
		if err != nil {
			return err
		}
		if whatsmeowdb.IsNewFile(displayName) {
			return fmt.Errorf("account %s was already exported to %s, which has been moved or deleted since", cliente, displayName)
		}

		_, err = fmt.Fprintf(s.out, "Exported account %s (%s) to %s. %s\n%s\n", cliente, m.JID, displayName, next, notExported)
		return err
	})
}
