package main

import (
	"context"
	"fmt"

	"go.mau.fi/util/random"

	"session-manager/node/importexport"
	"session-manager/node/ownership"
)

type exportCmd struct {
	Clientes       []string `arg:"" name:"account"`
	To             string   `required:""`
	ToPasswordFile string   `type:"path"`
	keyedStoreFlags
}

// Help returns the detailed help text.
func (c *exportCmd) Help() string { return exportHelp }

// Run moves accounts to another gateway.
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
		_, err = fmt.Fprintf(s.out, "Exported account %s (%s) to %s. You can start the other gateway.\n", cliente, m.JID, displayName)
		return err
	})
}
