package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// helpGroups are the flag groups of serve, in the order in which the help shows them.
var helpGroups = []kong.Group{
	{Key: "cluster", Title: "Node and cluster"},
	{Key: "store", Title: "Storage and etcd"},
	{Key: "callers", Title: "API"},
	{Key: "whatsapp", Title: "WhatsApp"},
	{Key: "events", Title: "Events, webhooks and files"},
	{Key: "nodes", Title: "Communication between nodes"},
	{Key: "logs", Title: "Logging and profiling"},
}

// commandGroups are the groups of commands, in the order in which the help shows them.
var commandGroups = []kong.Group{
	{Key: "run", Title: "Run nodes"},
	{Key: "use", Title: "Accounts and messages"},
	{Key: "operate", Title: "Operate a cluster"},
	{Key: "data", Title: "Back up and move data"},
	{Key: "secure", Title: "API keys and encryption"},
	{Key: "about", Title: "About this program"},
}

// commandDoc is the help of a command.
type commandDoc struct {
	summary string // one line, for lists of commands
	details string // printed as is, below the summary
}

// valueDoc is the help of a flag or an argument.
type valueDoc struct {
	placeholder string // empty for switches and arguments
	text        string // one line
	fallback    string // describes the default if it isn't the literal value in the struct tag
}

// valueDocOf returns the help of a command's flag or argument. An entry for the command takes precedence over a shared one.
func valueDocOf(command *kong.Node, v *kong.Value) valueDoc {
	name := valueName(v)
	return cmp.Or(valueDocs[commandName(command)+" "+name], valueDocs[name], serveDocs[name])
}

// commandName returns the words that select a command, such as "accounts list". It is empty for the program itself.
func commandName(n *kong.Node) string {
	if n.Parent == nil {
		return ""
	}
	return strings.TrimSpace(commandName(n.Parent) + " " + n.Name)
}

// valueName returns "--listen" for a flag, and "ACCOUNT" for an argument.
func valueName(v *kong.Value) string {
	if v.Flag != nil {
		return "--" + v.Name
	}
	return strings.ToUpper(v.Name)
}

// flagSyntax returns a flag with its placeholder, such as "--listen=HOST:PORT".
func flagSyntax(command *kong.Node, f *kong.Flag) string {
	switch {
	case f.Tag.Negatable != "":
		return "--[no-]" + f.Name
	case f.IsBool():
		return "--" + f.Name
	}
	return "--" + f.Name + "=" + valueDocOf(command, f.Value).placeholder
}

// setPlaceholders makes kong's error about a missing flag use the same placeholder as the help.
func setPlaceholders(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(true) {
		for _, f := range command.Flags {
			f.PlaceHolder = strings.TrimSuffix(valueDocOf(command, f.Value).placeholder, ",...") // kong adds this for a list
		}
	}
	return nil
}

// flagDefault describes the value of a flag that isn't set.
func flagDefault(command *kong.Node, f *kong.Flag) string {
	switch value := cmp.Or(valueDocOf(command, f.Value).fallback, f.Default); {
	case f.Required:
		return "required"
	case value != "":
		return value
	case f.IsBool():
		return "off"
	}
	return "none"
}

// commandSyntax returns a command with its arguments and required flags.
func commandSyntax(command *kong.Node) string {
	words := []string{commandName(command)}
	for _, argument := range command.Positional {
		name := valueName(argument)
		if argument.IsSlice() {
			name += "..."
		}
		if !argument.Required {
			name = "[" + name + "]"
		}
		words = append(words, name)
	}
	for _, f := range command.Flags {
		if f.Required {
			words = append(words, flagSyntax(command, f))
		}
	}
	if len(command.Children) > 0 {
		words = append(words, "COMMAND")
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

// subcommands returns the visible commands below n that can be run.
func subcommands(n *kong.Node) []*kong.Node {
	if len(n.Children) == 0 {
		return nil
	}
	return n.Leaves(true)
}

// printHelp implements kong.HelpPrinter. Kong's own printer hides a flag's default behind its placeholder, and leaves little room for the
// description beside long flag names.
func printHelp(_ kong.HelpOptions, ctx *kong.Context) error {
	command := cmp.Or(ctx.Selected(), ctx.Model.Node)
	doc := commandDocs[commandName(command)]
	var b strings.Builder
	fmt.Fprintf(&b, "Usage: session-manager %s [flags]\n\n%s\n", commandSyntax(command), doc.summary)
	if doc.details != "" {
		fmt.Fprintf(&b, "\n%s\n", doc.details)
	}

	var arguments [][]string
	for _, argument := range command.Positional {
		arguments = append(arguments, []string{valueName(argument), valueDocOf(command, argument).text})
	}
	writeHelpList(&b, "Arguments", arguments)

	for _, group := range commandGroups {
		writeHelpList(&b, group.Title, commandRows(command, group.Key))
	}

	for _, group := range append(slices.Clone(helpGroups), kong.Group{Title: "Flags"}) {
		writeHelpFlags(&b, command, group.Title, flagsInGroup(command, group.Key))
	}
	if command.Parent != nil {
		writeHelpFlags(&b, ctx.Model.Node, "Global flags", ctx.Model.Flags)
	}

	if len(command.Children) > 0 {
		b.WriteString("\nRun 'session-manager help COMMAND' for a command's flags.\n")
	}
	_, err := io.WriteString(ctx.Stdout, b.String())
	return err
}

// commandRows returns the name and summary of each command below parent whose group has the given key.
func commandRows(parent *kong.Node, key string) (rows [][]string) {
	for _, command := range subcommands(parent) {
		if group := command.ClosestGroup(); group != nil && group.Key == key {
			name := commandName(command)
			rows = append(rows, []string{name, commandDocs[name].summary})
		}
	}
	return rows
}

// flagsInGroup returns the command's flags whose group has the given key. An empty key selects the flags without a group.
func flagsInGroup(command *kong.Node, key string) []*kong.Flag {
	return slices.DeleteFunc(slices.Clone(command.Flags), func(f *kong.Flag) bool { return f.Tag.Group != key })
}

func writeHelpList(b *strings.Builder, title string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	width := 0
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	fmt.Fprintf(b, "\n%s:\n", title)
	for _, row := range rows {
		fmt.Fprintf(b, "  %-*s  %s\n", width, row[0], row[1])
	}
}

func writeHelpFlags(b *strings.Builder, command *kong.Node, title string, flags []*kong.Flag) {
	if len(flags) > 0 {
		fmt.Fprintf(b, "\n%s:\n", title)
	}
	for _, f := range flags {
		note := " (default: " + flagDefault(command, f) + ")"
		switch {
		case f.Required:
			note = " (required)"
		case f.IsBool() && f.Tag.Group == "":
			note = ""
		}
		fmt.Fprintf(b, "  %s%s\n      %s\n", flagSyntax(command, f), note, valueDocOf(command, f.Value).text)
	}
}
