package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

type statusCmd struct {
	jsonFlag
	remote
}

// Run prints the cluster as a table or as JSON.
func (c *statusCmd) Run(ctx context.Context, s streams) error {
	if c.JSON {
		var raw json.RawMessage
		if err := c.get(ctx, "/cluster", &raw); err != nil {
			return err
		}
		return printJSON(s.out, raw)
	}
	var cluster struct {
		Nodes []struct {
			Name         string `json:"name"`
			State        string `json:"state"`
			Address      string `json:"address"`
			Alive        bool   `json:"alive"`
			Sessions     int    `json:"sessions"`
			Owned        int    `json:"owned"`
			VouchedBy    string `json:"vouched_by"`
			Version      string `json:"version"`
			KeepRollback bool   `json:"keep_rollback"`
		} `json:"nodes"`
		Troubles []string `json:"troubles"`
		Self     struct {
			WhatsApp string `json:"whatsapp"` // why WhatsApp is unreachable; empty if it is reachable
		} `json:"self"`
		Redundancy *redundancyStatus `json:"redundancy"`
		Rollback   *rollbackStatus   `json:"rollback"`
	}
	if err := c.get(ctx, "/cluster", &cluster); err != nil {
		return err
	}
	table := tabwriter.NewWriter(s.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tSTATE\tALIVE\tADDRESS\tSESSIONS\tOWNED\tVOUCHED BY\tVERSION")
	sessions, owned := 0, 0
	var keptBy []string
	for _, n := range cluster.Nodes {
		fmt.Fprintf(table, "%s\t%s\t%v\t%s\t%d\t%d\t%s\t%s\n",
			n.Name, n.State, n.Alive, n.Address, n.Sessions, n.Owned, n.VouchedBy, cmp.Or(n.Version, "unknown"))
		sessions, owned = sessions+n.Sessions, owned+n.Owned
		if n.KeepRollback {
			keptBy = append(keptBy, n.Name)
		}
	}
	total := fmt.Sprintf("%d nodes", len(cluster.Nodes))
	if len(cluster.Nodes) == 1 {
		total = "1 node"
	}
	fmt.Fprintf(table, "%s\t\t\t\t%d\t%d\t\n", total, sessions, owned)
	if err := table.Flush(); err != nil {
		return err
	}
	if why := cluster.Self.WhatsApp; why != "" {
		cluster.Troubles = append(cluster.Troubles, "cannot reach WhatsApp: "+why)
	}
	for _, trouble := range cluster.Troubles {
		fmt.Fprintln(s.out, "TROUBLE on the responding node:", trouble)
	}
	if cluster.Rollback != nil {
		cluster.Rollback.print(s.out, keptBy)
	} else if len(cluster.Nodes) > 0 && cluster.Nodes[0].Version == "" {
		fmt.Fprintln(s.out, "Versions and rollback: unknown (the responding node has release 1.0 or older)")
	}
	if cluster.Redundancy != nil {
		cluster.Redundancy.print(s.out)
	}
	return nil
}

type rollbackStatus struct {
	Possible bool   `json:"possible"`
	Release  string `json:"release"`
	Kept     bool   `json:"kept"`
}

func (r rollbackStatus) print(out io.Writer, keptBy []string) {
	verdict := "no longer possible (see end-rollback in the audit log)"
	if r.Kept {
		verdict = "possible, and kept by --keep-rollback on " + strings.Join(keptBy, ", ")
	} else if r.Possible {
		verdict = "possible, until a feature that needs this release is used"
	}

	fmt.Fprintf(out, "Rollback to %s: %s\n", r.Release, verdict)
}

type redundancyStatus struct {
	Survives *bool    `json:"survives_machine_loss"`
	Problems []string `json:"problems"`
}

func (r redundancyStatus) print(out io.Writer) {
	verdict := "no"
	if r.Survives == nil {
		verdict = "unknown (the database hides its replication, or the node is starting)"
	} else if *r.Survives {
		verdict = "yes"
	}

	fmt.Fprintln(out, "Survives the loss of a machine:", verdict)
	for _, problem := range r.Problems {
		fmt.Fprintln(out, "  -", problem)
	}
}

type healthCmd struct{ remote }

// Run succeeds if the node is ready.
func (c *healthCmd) Run(ctx context.Context) error { return c.get(ctx, "/readyz", nil) }
