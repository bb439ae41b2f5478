package main

import "github.com/alecthomas/kong"

// helpTexts holds the help texts that are too long for a struct tag.
var helpTexts = kong.Vars{
	"dir": "Data and logs go here, below the scenario's name, and stay. Default: a temporary directory, removed at " +
		"the end.",
	"runs":         "How often to run each scenario, each time in a new cluster. The totals come last.",
	"fidelity":     "Hold the emulator against Baileys, a client that is not whatsmeow. Needs Node.js and npm: make fidelity.",
	"openapi":      "Have the API judged by schemathesis, on a cluster of three nodes: make check-api.",
	"signatures":   "Have webhooks verified by endpoints that use the Standard Webhooks libraries for Python and JavaScript: make signatures.",
	"cloud_client": "Have a bot that was written for Meta's Cloud API use the product. Needs Node.js and npm: make cloud-client.",
	"former": "Program session-manager of another release, to compare with, in the scenarios rest and former. Without it " +
		"former is left out.",
	"beside": "Reports of other full runs, whose medians are to stand beside, with those beside theirs.",
	"into": "Markdown that the report becomes the last part of, in place of one that stands there; plots and the JSON " +
		"go beside it.",
	"command": "Disturbs the cluster. It is used until this has ended, which must be with exit code 0.",

	"cloud_client_dir": "Directory of the checks, where npm has installed the client.",
}
