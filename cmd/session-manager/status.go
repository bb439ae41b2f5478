package main

import (
	"context"
	"fmt"
	"text/tabwriter"
)

type statusCmd struct{ remote }

// Run prints the cluster as a table.
func (c *statusCmd) Run(ctx context.Context, s streams) error {
	var cluster struct {
		Nodes []struct {
			Name      string `json:"name"`
			State     string `json:"state"`
			Address   string `json:"address"`
			Alive     bool   `json:"alive"`
			Sessions  int    `json:"sessions"`
			Owned     int    `json:"owned"`
			VouchedBy string `json:"vouched_by"`
		} `json:"nodes"`
		Troubles []string `json:"troubles"`
		Self     struct {
			WhatsApp string `json:"whatsapp"` // why WhatsApp is unreachable; empty if it is reachable
		} `json:"self"`
	}
	if err := c.get(ctx, "/cluster", &cluster); err != nil {
		return err
	}
	table := tabwriter.NewWriter(s.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tSTATE\tALIVE\tADDRESS\tSESSIONS\tOWNED\tVOUCHED BY")
	sessions, owned := 0, 0
	for _, n := range cluster.Nodes {
		fmt.Fprintf(table, "%s\t%s\t%v\t%s\t%d\t%d\t%s\n", n.Name, n.State, n.Alive, n.Address, n.Sessions, n.Owned, n.VouchedBy)
		sessions, owned = sessions+n.Sessions, owned+n.Owned
	}
	fmt.Fprintf(table, "%d nodes\t\t\t\t%d\t%d\t\n", len(cluster.Nodes), sessions, owned)
	if err := table.Flush(); err != nil {
		return err
	}
	if why := cluster.Self.WhatsApp; why != "" {
		cluster.Troubles = append(cluster.Troubles, "it cannot reach WhatsApp: "+why)
	}
	for _, trouble := range cluster.Troubles {
		fmt.Fprintln(s.out, "TROUBLE at the node that answers:", trouble)
	}
	return nil
}

type healthCmd struct{ remote }

// Run succeeds if the node is ready.
func (c *healthCmd) Run(ctx context.Context) error { return c.get(ctx, "/readyz", nil) }
