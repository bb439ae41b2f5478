package account

// Desired is the state that an operator wants an account to be in.
type Desired string

// The desired states. They are stored, so they also bind the account's next owner.
const (
	Running Desired = "running"
	Stopped Desired = "stopped" // the data is kept, and only a command starts the account
	Deleted Desired = "deleted" // all of the account's data will be deleted
)

// Record is an account's stored state, which any node can read without owning the account.
type Record struct {
	Cliente     int64
	Phone       string // "+549..."; empty if the account isn't paired
	Label       string // from the settings
	Plan        Plan
	Desired     Desired
	Restriction Restriction
	// Last is the latest snapshot that the session saved, and Incarnation identifies the process that saved it.
	// Incarnation is empty if there is no snapshot yet.
	Last        Snapshot
	Incarnation string

	Setup *Setup // nil except in the list of invited accounts
}

// Setup is what an ID has before it is linked. It will apply to whichever phone is linked.
type Setup struct {
	Settings   bool `json:"settings"`
	APIKey     bool `json:"api_key"`
	Webhook    bool `json:"webhook"`
	LinkingURL bool `json:"linking_url"`
	Plan       bool `json:"plan"`
}

// Queues counts an account's pending and failed work.
type Queues struct {
	Events           int // events not yet delivered to a webhook
	Sends            int // messages that WhatsApp hasn't acknowledged
	DisabledWebhooks int // including webhooks for all accounts
	DeadLetters      int
}
