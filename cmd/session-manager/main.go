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
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/lib/parse"
)

// version is set by the linker.
var version = "dev"

func main() {
	// This comes before parsing, because --config may name a pipe, which only one process can read.
	if slices.Contains(os.Args[1:], "serve") && crash.EndsContainer() {
		if self, err := os.Executable(); err == nil { // otherwise crashes are not reported
			os.Exit(watchChild(self, streams{os.Stdout, os.Stderr}))
		}
	}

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

// cli defines the command line. Flags are also read from SESSION_MANAGER_<FLAG> and from --config, except those tagged env:"-".
// The help texts are in help_commands.go and help_serve.go.
type cli struct {
	Version kong.VersionFlag
	Config  kong.ConfigFlag

	Serve   serveCmd   `cmd:"" group:"run"`
	Cluster clusterCmd `cmd:"" group:"run"`

	Pair     pairCmd     `cmd:"" group:"use"`
	Accounts accountsCmd `cmd:"" group:"use"`
	Send     sendCmd     `cmd:"" group:"use"`
	Events   eventsCmd   `cmd:"" group:"use"`
	Webhooks webhooksCmd `cmd:"" group:"use"`
	Selftest selftestCmd `cmd:"" group:"use"`

	Status        statusCmd        `cmd:"" group:"operate"`
	Health        healthCmd        `cmd:"" group:"operate"`
	Move          moveCmd          `cmd:"" group:"operate"`
	Drain         drainCmd         `cmd:"" group:"operate"`
	NewGeneration newGenerationCmd `cmd:"" group:"operate"`

	Backup       backupCmd       `cmd:"" group:"data"`
	AcceptBackup acceptBackupCmd `cmd:"" group:"data"`
	Resume       resumeCmd       `cmd:"" group:"data"`
	Migrate      migrateCmd      `cmd:"" group:"data"`
	Import       importCmd       `cmd:"" group:"data"`
	Export       exportCmd       `cmd:"" group:"data"`

	Keys     keysCmd     `cmd:"" group:"secure"`
	StoreKey storeKeyCmd `cmd:"" group:"secure"`
	Encrypt  encryptCmd  `cmd:"" group:"secure"`
	Decrypt  decryptCmd  `cmd:"" group:"secure"`

	Manual      manualCmd   `cmd:"" group:"about"`
	ShowVersion versionCmd  `name:"version" cmd:"" group:"about"`
	Licenses    licensesCmd `cmd:"" group:"about"`

	Judge crashWatcherCmd `cmd:"" hidden:""`

	file configFile // the content of --config
}

// streams holds a command's standard output and standard error.
type streams struct{ out, err io.Writer }

// newParser returns the parser that fills in c.
func newParser(c *cli, options ...kong.Option) (*kong.Kong, error) {
	return kong.New(c, append([]kong.Option{
		kong.Name("session-manager"),
		kong.Vars{"hostname": hostname(), "version": "session-manager " + version},
		kong.Help(printHelp),
		kong.PostBuild(setPlaceholders),
		kong.Configuration(c.file.load),
		kong.DefaultEnvars(envPrefix),
	}, options...)...)
}

// run executes the command line args and returns the exit code.
func run(args []string, out, errOut io.Writer) int {
	var c cli
	exited := -1
	parser, err := newParser(&c, kong.Writers(out, errOut), kong.Exit(func(code int) { exited = code }))
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", err)
		return 2
	}
	if len(args) == 0 {
		args, parser.Stdout = []string{"--help"}, errOut
		parser.Exit = func(int) { exited = 2 }
	}
	if args[0] == "help" {
		args = append([]string{"--help"}, args[1:]...) // at the end, it could become a flag's value or a message's text
	}

	if err := parse.CheckEncoding("an argument", strings.Join(args, " ")); err != nil { // the parser would silently replace the bytes
		fmt.Fprintln(errOut, "session-manager:", err)
		return 2
	}

	command, err := parser.Parse(args)
	if exited >= 0 {
		return exited
	}
	if err == nil {
		err = checkPaths(command.Flags())
	}
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", oneLine(explainMissingSubcommand(err))+helpHint(err))
		return 2
	}
	unknown, err := checkEnvironment(parser.Model, command.Flags(), os.Environ())
	if err != nil {
		fmt.Fprintln(errOut, "session-manager:", err)
		return 2
	}

	if command.Command() != "serve" { // a node warns in its log
		for _, reason := range c.file.ignored {
			fmt.Fprintln(errOut, "session-manager: warning: ignoring", reason)
		}
	}

	command.Bind(unknown, &c.file)
	ctx, stop := signalContext()
	defer stop()
	command.BindTo(ctx, (*context.Context)(nil))
	return reportExit(streams{out, errOut}, command.Run(streams{out, errOut}))
}

// checkPaths rejects "-" in flags that name a file. Users mean a standard stream, and wouldn't look for their keys in a file of that name.
func checkPaths(flags []*kong.Flag) error {
	for _, flag := range flags {
		if flag.Tag.Type == "path" && flag.Target.String() == "-" {
			return fmt.Errorf("--%s: expected a path; standard input and output (-) are not supported", flag.Name)
		}
	}
	return nil
}

// explainMissingSubcommand replaces kong's "unknown flag" error for a command line such as "accounts --url URL", where the flag may be
// valid but belongs to a subcommand. It returns other errors unchanged.
func explainMissingSubcommand(err error) error {
	var parse *kong.ParseError
	if !errors.As(err, &parse) || parse.Context == nil || !strings.HasPrefix(err.Error(), "unknown flag") {
		return err
	}
	group := parse.Context.Selected()
	if group == nil || group.Leaf() {
		return err
	}
	var names []string
	for _, child := range group.Children {
		names = append(names, child.Name)
	}
	return fmt.Errorf("%s: expected a subcommand before the flags: %s", group.Name, strings.Join(names, ", "))
}

// helpHint points to the help of the command that got an unknown subcommand or flag. It returns "" for other errors.
func helpHint(err error) string {
	parse, ok := errors.AsType[*kong.ParseError](err)
	isUnknown := strings.HasPrefix(err.Error(), "unknown flag") || strings.HasPrefix(err.Error(), "unexpected argument")
	if !ok || !isUnknown || parse.Context == nil {
		return ""
	}

	command := "--help"
	for node := parse.Context.Selected(); node != nil && node.Parent != nil; node = node.Parent {
		command = node.Name + " " + command
	}
	return " (see session-manager " + command + ")"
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

// databasePassword matches the password in a Postgres URL, after the user or as a parameter. Cleaning it as a path leaves one slash.
var databasePassword = regexp.MustCompile(`(postgres(?:ql)?:/+[^\s:/@]*:)\S*(@)|([?&](?:ssl)?password=)[^\s&"]*`)

// oneLine formats an error for the terminal. It hides database passwords, because errors quote misplaced arguments.
func oneLine(err error) string {
	return databasePassword.ReplaceAllString(strings.Join(strings.Fields(err.Error()), " "), "${1}${3}xxxxx${2}")
}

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
