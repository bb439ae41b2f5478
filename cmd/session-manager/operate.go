package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"session-manager/node/cloudapi"
	"session-manager/router/keys"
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

type versionCmd struct{}

// Run prints the version.
func (versionCmd) Run(s streams) error {
	_, err := fmt.Fprintln(s.out, "session-manager", version)
	return err
}

type keysCmd struct {
	Make struct {
		keysFile
		Name     string `required:"" help:"Name of the key: letters, digits, dots, dashes, underscores."`
		Clientes string `required:"" about:"clientes"`
		Scopes   string `default:"read,send,control,webhooks" about:"scopes"`
	} `cmd:"" help:"Make a key, and print it: it is shown nowhere else."`
	List struct {
		keysFile
	} `cmd:"" help:"List names and what they are for."`
	Revoke struct {
		keysFile
		Name string `required:"" help:"Name of the key."`
	} `cmd:"" help:"Take a key away. Running nodes notice within seconds."`
	AppSecret struct {
		KeyFile string `type:"path" help:"File with the API key. Default: the one in SESSION_MANAGER_API_KEY." placeholder:"FILE"`
	} `cmd:"" help:"Print the app secret that belongs to a key: software for the Cloud API verifies webhooks with it."`
}

type keysFile struct {
	File string `required:"" type:"path" help:"The file that --api-keys-file names."`
}

// Run executes the selected subcommand.
func (c *keysCmd) Run(ctx *kong.Context, s streams) error {
	switch ctx.Command() {
	case "keys make":
		grant, err := c.grant()
		if err != nil {
			return usageError{err}
		}
		key, err := keys.MakeFor(c.Make.File, grant)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintln(s.out, key)
		return err
	case "keys revoke":
		return keys.Revoke(c.Revoke.File, c.Revoke.Name)
	case "keys app-secret":
		key, err := remote{Key: os.Getenv("SESSION_MANAGER_API_KEY"), KeyFile: c.AppSecret.KeyFile}.key()
		if err == nil && key == "" {
			err = errors.New("give the key by --key-file, or SESSION_MANAGER_API_KEY")
		}
		if err != nil {
			return usageError{err}
		}
		_, err = fmt.Fprintln(s.out, cloudapi.AppSecret(key))
		return err
	}
	set, err := keys.List(c.List.File)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(s.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NAME\tCLIENTES\tSCOPES")
	for _, g := range set {
		fmt.Fprintf(table, "%s\t%s\t%s\n", g.Name, g.For(), g.Scopes)
	}
	return table.Flush()
}

// grant returns the permissions of the key to create.
func (c *keysCmd) grant() (g keys.Grant, err error) {
	text, operator := strings.CutSuffix(c.Make.Clientes, ",operator")
	g.Name = c.Make.Name
	if g.All, g.Clientes, err = keys.ParseClientes(text); err != nil {
		return g, fmt.Errorf("--clientes: %w", err)
	}
	if g.Scopes, err = keys.ParseScopes(c.Make.Scopes); err != nil {
		return g, fmt.Errorf("--scopes: %w", err)
	}
	if operator {
		g.Scopes |= keys.Operator
	}
	if g.Scopes&keys.Operator != 0 && !g.All {
		return g, errors.New("operator is for a key of all clientes: --clientes '*,operator'")
	}
	return g, nil
}

func hostname() string {
	name, err := os.Hostname()
	if err != nil {
		return "node"
	}
	return name
}
