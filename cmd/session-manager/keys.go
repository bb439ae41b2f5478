package main

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"session-manager/node/address/addresstext"
	"session-manager/node/cloudapi"
	"session-manager/router/keys"
)

type keysCmd struct {
	Make struct {
		keysFile
		Name     string `required:""`
		Clientes string `required:""`
		Scopes   *string
		Chats    *string // a pointer, so that an empty value is an error instead of an unlimited key
	} `cmd:""`
	List struct {
		keysFile
	} `cmd:""`
	Revoke struct {
		keysFile
		Name string `required:""`
	} `cmd:""`
	AppSecret struct {
		KeyFile string `type:"path"`
	} `cmd:""`
}

type keysFile struct {
	File string `required:"" type:"path"`
}

// Run executes the selected subcommand.
func (c *keysCmd) Run(ctx *kong.Context, s streams) error {
	switch ctx.Command() {
	case "keys make":
		grant, err := c.grant()
		if err != nil {
			return usageError{err}
		}
		key, err := keys.CreateWith(c.Make.File, grant)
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
			err = errors.New("pass the key with --key-file or SESSION_MANAGER_API_KEY")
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
	fmt.Fprintln(table, "NAME\tCLIENTES\tSCOPES\tCHATS")
	for _, g := range set {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", g.Name, g.FormatClientes(), g.Scopes, g.FormatChats())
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
	g.Scopes = keys.TenantScopes
	if c.Make.Chats != nil {
		g.Scopes = keys.ChatScopes
		if g.Chats, err = keys.ParseChats(strings.Split(*c.Make.Chats, ","), addresstext.Parse); err != nil {
			return g, fmt.Errorf("--chats: %w", err)
		}
	}
	if c.Make.Scopes != nil {
		if g.Scopes, err = keys.ParseScopes(*c.Make.Scopes); err != nil {
			return g, fmt.Errorf("--scopes: %w", err)
		}
	}
	if operator {
		g.Scopes |= keys.Operator
	}
	if g.Scopes&keys.Operator != 0 && !g.All {
		return g, errors.New("an operator key must cover all accounts; use --clientes '*,operator'")
	}
	return g, g.Validate()
}
