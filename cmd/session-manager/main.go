// Command session-manager runs a node of the cluster, and provides the operator's commands.
//
// This package parses and validates flags, and handles process-wide concerns: signals, standard output, systemd and
// garbage collection. Start reading at the cli type, which lists the commands. The serve command (serve.go) converts
// its flags to [app.Options] and calls [app.Run], which builds the node.
//
// Kong derives the names of commands, flags and environment variables from struct fields, so renaming such a field
// changes the command line.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/alecthomas/kong"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/cmd/session-manager/internal/crash"
)

// version is set by the linker.
var version = "dev"

func main() {
	enableTracebackLabels()
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

// enableTracebackLabels makes crash reports include goroutine labels, which package crash needs. The runtime picks up
// changes to GODEBUG immediately. Existing settings are kept.
func enableTracebackLabels() {
	settings := os.Getenv("GODEBUG")
	if settings != "" {
		settings += ","
	}
	_ = os.Setenv("GODEBUG", settings+crash.Traceback) // can't fail, because the name is valid
}

// usageError is an error in the command line or configuration. It is printed as one line, and the exit code is 2.
type usageError struct{ error }

// cli defines the command line. Every flag is also read from SESSION_MANAGER_<FLAG> and from --config.
type cli struct {
	Version kong.VersionFlag `help:"Print the version, and exit."`
	Config  kong.ConfigFlag  `about:"config" placeholder:"FILE"`

	Serve         serveCmd         `cmd:"" help:"Run a node."`
	Pair          pairCmd          `cmd:"" about:"pair"`
	Status        statusCmd        `cmd:"" help:"Show the cluster: members, ownership and sessions."`
	Move          moveCmd          `cmd:"" help:"Move a cliente to a node, where it stays until this is undone."`
	Drain         drainCmd         `cmd:"" help:"Make a node give its clientes to the others, and take none."`
	NewGeneration newGenerationCmd `cmd:"" about:"new_generation"`
	Backup        backupCmd        `cmd:"" help:"Copy the credential store to a file, while nodes run."`
	AcceptBackup  acceptBackupCmd  `cmd:"" about:"accept_backup"`
	Import        importCmd        `cmd:"" about:"import"`
	Export        exportCmd        `cmd:"" help:"Move accounts to another gateway, without a new QR code."`
	Health        healthCmd        `cmd:"" help:"Exit 0 when the node on this machine is ready (for containers)."`
	Cluster       clusterCmd       `cmd:"" help:"Run a cluster of processes on this machine until Ctrl-C, to try things out."`
	Keys          keysCmd          `cmd:"" help:"Make, list and revoke API keys, and print a key's app secret."`
	ShowVersion   versionCmd       `name:"version" cmd:"" help:"Print the version."`
	Licenses      licensesCmd      `cmd:"" help:"Print what this program is made of, and the notices of each part."`
	Judge         crashWatcherCmd  `cmd:"" hidden:"" help:"Judge the crash of the process that started this one, when it has ended."`
}

// streams holds a command's standard output and standard error.
type streams struct{ out, err io.Writer }

// run executes the command line args and returns the exit code.
func run(args []string, out, errOut io.Writer) int {
	var c cli
	exited := -1
	parser, err := kong.New(&c,
		kong.Name("session-manager"),
		kong.Description("Runs many WhatsApp accounts on many machines: one owner for each, wherever a request arrives."),
		kong.Vars{"hostname": hostname(), "version": "session-manager " + version},
		longHelp, kong.ExplicitGroups(helpGroups),
		kong.Configuration(loadConfig),
		kong.DefaultEnvars(envPrefix),
		kong.Writers(out, errOut),
		kong.Exit(func(code int) { exited = code }),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
	)
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", err)
		return 2
	}
	command, err := parser.Parse(args)
	if exited >= 0 {
		return exited
	}
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", oneLine(err))
		return 2
	}
	unknown, err := checkEnvironment(parser.Model, command.Flags(), os.Environ())
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", err)
		return 2
	}
	command.Bind(unknown)
	ctx, stop := signalContext()
	defer stop()
	command.BindTo(ctx, (*context.Context)(nil))
	return reportExit(streams{out, errOut}, command.Run(streams{out, errOut}))
}

// reportExit prints a command's error, if any, and returns the exit code.
func reportExit(s streams, err error) int {
	var usage usageError
	var config app.ConfigError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &usage), errors.As(err, &config):
		fmt.Fprintln(s.err, "session-manager:", oneLine(err))
		return 2
	}
	fmt.Fprintln(s.err, "session-manager:", oneLine(err))
	return 1
}

func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

func hostname() string {
	name, err := os.Hostname()
	if err != nil {
		return "node"
	}
	return name
}

type versionCmd struct{}

// Run prints the version.
func (versionCmd) Run(s streams) error {
	_, err := fmt.Fprintln(s.out, "session-manager", version)
	return err
}
