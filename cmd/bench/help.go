package main

import (
	"strings"

	"github.com/alecthomas/kong"
)

// helpTexts holds the help texts that are shared, or too long for a struct tag.
var helpTexts = kong.Vars{
	"bin_dir": "Directory with the session-manager, etcd and whatsapp-emulator binaries.",
	"dir":     "Keep data and logs in this directory, in a subdirectory per scenario. Default: a temporary directory.",
	"runs":    "Number of times to run each scenario, each time in a new cluster. Totals are printed at the end.",
	"former": "The session-manager binary of another release, for comparison in the scenarios former, files-cpu, rest, takeover, " +
		"waits, mass-start, neighbors, overload, turn-cost, receive-cost and index-cost. Without it, former is skipped.",
	"beside": "Add the medians from these reports, and from the runs that they include, to report.md and report.json.",
	"into": "Replace everything from the \"## Results\" heading to the end of this Markdown file, or append that section. " +
		"Writes report.json and plots/ to the same directory, and removes other SVG files from plots/.",
	"command": "Command that injects faults. Traffic continues until the command exits, and its exit code must be 0.",

	"cloud_client_dir": "Directory of the test scripts, with the client library installed by npm.",
}

// withExamples returns the details of a command's help, followed by example command lines. Kong prints the result of a
// command's Help method below its summary.
func withExamples(details string, examples ...string) string {
	heading := "Example:"
	if len(examples) > 1 {
		heading = "Examples:"
	}
	return details + "\n\n" + heading + "\n\n  " + strings.Join(examples, "\n  ")
}

func (*demoCommand) Help() string {
	return withExamples("No phone or WhatsApp account is needed.",
		"bench demo --store postgres --keep")
}

func (*clusterCommand) Help() string {
	return withExamples("The cluster's data is deleted when it stops.",
		"bench cluster --nodes 3 --emulator")
}

func (*faultsCommand) Help() string {
	return withExamples("Each scenario runs in a new cluster.",
		"bench faults --list",
		"bench faults --scenario kill,rolling --clientes 30")
}

func (*fidelityCommand) Help() string {
	return withExamples(`Requires Node.js. "make fidelity" installs the dependencies and runs this command.`,
		"bench fidelity --limit 15m")
}

func (*signaturesCommand) Help() string {
	return withExamples(`Requires Python and Node.js. "make signatures" installs the dependencies and runs this command.`,
		"bench signatures --python bin/python")
}

func (*cloudClientCommand) Help() string {
	return withExamples(`Requires Node.js. "make cloud-client" installs the dependencies and runs this command.`,
		"bench cloud-client --limit 5m")
}

func (*openAPICommand) Help() string {
	return withExamples(`Requires Python. "make check-api" installs the dependencies and runs this command.`,
		"bench openapi --requests 100 --seed 7")
}

func (*n8nCommand) Help() string {
	return withExamples(`Requires root. "make test-n8n" installs n8n, builds the node and runs this command.`,
		"bench n8n --limit 10m")
}

func (*clientsCommand) Help() string {
	return withExamples(`Requires Python and Node.js. "make clients" generates the clients and runs this command.`,
		"bench clients --python bin/python-client")
}

func (*mcpClientsCommand) Help() string {
	return withExamples(`Requires Python, Node.js and HAProxy. "make mcp-clients" installs the dependencies and runs this command.`,
		"bench mcp-clients --limit 10m")
}

func (*floorCommand) Help() string {
	return withExamples(`"bench measure" starts this command automatically.`,
		"bench floor --store sqlite:baseline.db --emulator http://127.0.0.1:4000")
}

func (*smokeCommand) Help() string {
	return withExamples("The cluster must be connected to the emulator.",
		"bench smoke --url http://127.0.0.1:3001 --for 1m",
		"bench smoke deploy/composetest/disturb.sh")
}

func (*measureCommand) Help() string {
	return withExamples("A missed target is reported, but does not fail the command.",
		"bench measure --quick",
		"bench measure --scenarios send,receive --rounds 7")
}

func (*renderCommand) Help() string {
	return withExamples("--out writes the full report, with targets. --into publishes one run's main figures in a README.",
		"bench render bench/report.json --out /tmp/report",
		"bench render bench/report.json --into bench/README.md")
}

func (*compareCommand) Help() string {
	return withExamples("Only figures that have a target and appear in both reports are compared.",
		"bench compare bench/report.json bench/out/RUN/report.json")
}

func (*rivalCommand) Help() string {
	return withExamples(`"bench measure" starts this command automatically.`,
		"bench rival answer --listen 127.0.0.1:8080 --body status.json")
}
