package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"session-manager/bench/testkit/docgen"
)

// commandModel returns the root of kong's model of the command line.
func commandModel(t *testing.T) *kong.Node {
	t.Helper()
	parser, err := newParser(new(cli))
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model.Node
}

func TestEveryCommandAndFlagHasConciseHelp(t *testing.T) {
	t.Parallel()
	root := commandModel(t)
	for _, command := range append(subcommands(root), root) {
		name := commandName(command)
		if commandDocs[name].summary == "" {
			t.Errorf("command %q has no summary", name)
		}
		values := slices.Clone(command.Positional)
		for _, f := range command.Flags {
			values = append(values, f.Value)
		}
		for _, v := range values {
			if doc := valueDocOf(command, v); doc.text == "" || doc.placeholder == "" && v.Flag != nil && !v.IsBool() {
				t.Errorf("%s %s lacks a description or a placeholder", name, valueName(v))
			}
		}
		code, text := runCombined(append(strings.Fields(name), "--help")...)
		for line := range strings.Lines(text) {
			if code != 0 || len(line) > 101 {
				t.Errorf("%s --help: exit code %d, and a line of %d characters (the limit is 100): %s", name, code, len(line)-1, line)
			}
		}
		if name == "serve" && strings.Count(text, "(default: ") < len(command.Flags) {
			t.Errorf("some flags of serve show no default:\n%s", text)
		}
	}
}

func TestNoArgumentsPrintTheCommands(t *testing.T) {
	t.Parallel()
	if code, text := runCombined(); code != 2 || !strings.Contains(text, "\n  accounts list ") || strings.Contains(text, "judge") {
		t.Errorf("exit code %d, %s", code, text)
	}
}

func TestHelpListsEveryCommandInAGroup(t *testing.T) {
	t.Parallel()
	_, text := runCombined("--help")

	for _, command := range subcommands(commandModel(t)) {
		if n := strings.Count(text, "\n  "+commandName(command)+"  "); n != 1 {
			t.Errorf("%q is listed %d times; it needs one of commandGroups", commandName(command), n)
		}
	}

	for _, want := range []string{"\nRun nodes:\n  serve ", "\nAPI keys and encryption:\n  keys make ", " /manual"} {
		if !strings.Contains(text, want) {
			t.Errorf("the help lacks %q:\n%s", want, text)
		}
	}
}

func TestHelpCommandPrintsTheSameAsTheFlag(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", "send", "keys", "keys make"} {
		_, want := runCombined(strings.Fields(name + " --help")...)
		if code, got := runCombined(strings.Fields("help " + name)...); code != 0 || got != want {
			t.Errorf("help %s: exit code %d, and\n%s\nwant\n%s", name, code, got, want)
		}
	}
}

func TestHelpRejectsAnUnknownCommand(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"help dance", "help keys dance"} {
		if code, text := runCombined(strings.Fields(line)...); code != 2 || !strings.Contains(text, "unexpected argument dance") {
			t.Errorf("%s: exit code %d, %s", line, code, text)
		}
	}
}

func TestManualListsCommandsAndFlags(t *testing.T) {
	const commandsPage, flagsPage = top + "/router/docs/cli.md", top + "/router/docs/flags.md"
	const flagHeader = "| Flag | Default | Description |\n|---|---|---|\n"
	flagRow := func(command *kong.Node, f *kong.Flag) string {
		value := flagDefault(command, f)
		if value == f.Default {
			value = "`" + value + "`"
		}
		return fmt.Sprintf("| `%s` | %s | %s |\n", flagSyntax(command, f), value, valueDocOf(command, f.Value).text)
	}
	shared := []struct {
		section, rows string
		flags         []string
	}{
		{section: "connection flags", flags: []string{"url", "key", "key-file", "ca-file"}},
		{section: "database flags", flags: []string{"store", "store-password-file", "data"}},
	}
	commands := "| Command | Description |\n|---|---|\n"
	for _, command := range subcommands(commandModel(t)) {
		name := commandName(command)
		commands += fmt.Sprintf("| `%s` | %s |\n", commandSyntax(command), commandDocs[name].summary)
		if name == "serve" {
			for _, group := range helpGroups {
				table := flagHeader
				for _, f := range flagsInGroup(command, group.Key) {
					table += flagRow(command, f)
				}
				docgen.Section(t, flagsPage, group.Title, table)
			}
			continue
		}
		for _, f := range command.Flags {
			row := flagRow(command, f)
			for i, s := range shared {
				if _, isOwn := valueDocs[name+" --"+f.Name]; !isOwn && slices.Contains(s.flags, f.Name) {
					if !strings.Contains(s.rows, row) {
						shared[i].rows += row
					}
				}
			}
		}
	}
	docgen.Section(t, commandsPage, "commands", commands)
	for _, s := range shared {
		docgen.Section(t, commandsPage, s.section, flagHeader+s.rows)
	}
}
