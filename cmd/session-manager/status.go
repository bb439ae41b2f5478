package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"session-manager/node/cluster/health"
)

// maxPrintedPins keeps the pinned accounts from pushing the problems off the screen.
const maxPrintedPins = 10

type statusCmd struct {
	Check bool
	jsonFlag
	remote
}

// Run prints the cluster as a table or as JSON. With --check, it then fails if there is any trouble.
func (c *statusCmd) Run(ctx context.Context, s streams) error {
	var raw json.RawMessage
	if err := c.get(ctx, "/cluster", &raw); err != nil {
		return err
	}
	var cluster clusterStatus
	err := json.Unmarshal(raw, &cluster)
	if err != nil {
		return fmt.Errorf("read the response of /cluster: %w", err)
	}

	if c.JSON {
		err = printJSON(s.out, raw)
	} else {
		err = cluster.print(s.out)
	}

	if troubles := cluster.troubles(); err == nil && c.Check && len(troubles) > 0 {
		return fmt.Errorf("the check failed: %s", strings.Join(troubles, "; "))
	}
	return err
}

type clusterStatus struct {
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
	Ring struct {
		Members []string `json:"members"`
	} `json:"ring"`
	Drained  []string        `json:"drained"`
	Pinned   *pinStatus      `json:"pinned"`
	Troubles []string        `json:"troubles"`
	Findings []findingStatus `json:"findings"`
	Self     struct {
		Name     string `json:"name"`
		Reason   string `json:"reason"`   // why the node isn't ready; empty if it is
		WhatsApp string `json:"whatsapp"` // why WhatsApp is unreachable; empty if it is reachable
	} `json:"self"`
	Redundancy *redundancyStatus `json:"redundancy"`
	Rollback   *rollbackStatus   `json:"rollback"`
	Backup     *backupStatus     `json:"backup"`
}

func (c clusterStatus) hasNode(name string) bool {
	for _, n := range c.Nodes {
		if n.Name == name {
			return true
		}
	}
	return false
}

type findingStatus struct {
	Node    string        `json:"node"`
	Check   health.Check  `json:"check"`
	Effect  health.Effect `json:"effect"`
	Message string        `json:"message"`
}

// troubles returns the problems that fail --check. c.Troubles already has every finding that isn't a notice.
func (c clusterStatus) troubles() []string {
	all := slices.Clone(c.Troubles)

	isOwn := func(trouble string) bool { return cmp.Or(c.nodeOf(trouble), c.Self.Name) == c.Self.Name }
	if c.Self.Reason != "" && !slices.ContainsFunc(all, isOwn) {
		all = append(all, "not ready: "+c.Self.Reason)
	}

	isOwnWhatsApp := func(f findingStatus) bool { return f.Node == c.Self.Name && f.Check == health.WhatsApp }
	if c.Self.WhatsApp != "" && !slices.ContainsFunc(c.Findings, isOwnWhatsApp) {
		all = append(all, "cannot reach WhatsApp: "+c.Self.WhatsApp)
	}

	if r := c.Redundancy; r != nil && r.Expected && r.Survives != nil && !*r.Survives {
		all = append(all, "the cluster's redundancy is lost")
	}
	return all
}

// nodeOf returns the node with whose name a trouble starts, or "". Unlike c.Findings, this also covers TLS mismatches and release 1.1.
func (c clusterStatus) nodeOf(trouble string) string {
	if name, _, _ := strings.Cut(trouble, ": "); name == c.Self.Name || c.hasNode(name) {
		return name
	}
	return ""
}

func (c clusterStatus) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tSTATE\tALIVE\tADDRESS\tSESSIONS\tOWNED\tVOUCHED BY\tVERSION")
	sessions, owned := 0, 0
	var keptBy []string
	for _, n := range c.Nodes {
		fmt.Fprintf(table, "%s\t%s\t%v\t%s\t%d\t%d\t%s\t%s\n",
			n.Name, n.State, n.Alive, n.Address, n.Sessions, n.Owned, n.VouchedBy, cmp.Or(n.Version, "unknown"))
		sessions, owned = sessions+n.Sessions, owned+n.Owned
		if n.KeepRollback {
			keptBy = append(keptBy, n.Name)
		}
	}
	total := fmt.Sprintf("%d nodes", len(c.Nodes))
	if len(c.Nodes) == 1 {
		total = "1 node"
	}
	fmt.Fprintf(table, "%s\t\t\t\t%d\t%d\t\n", total, sessions, owned)
	if err := table.Flush(); err != nil {
		return err
	}

	c.printProblems(out)
	for _, node := range c.Drained {
		if !c.hasNode(node) {
			fmt.Fprintf(out, "Drained and not running: %s (to undo: session-manager drain %[1]s --undo)\n", node)
		}
	}
	if c.Pinned != nil {
		c.Pinned.print(out, c.Ring.Members)
	}
	if c.Backup != nil {
		c.Backup.print(out)
	}
	if c.Rollback != nil {
		c.Rollback.print(out, keptBy)
	} else if len(c.Nodes) > 0 && c.Nodes[0].Version == "" {
		fmt.Fprintln(out, "Versions and rollback: unknown (the responding node has release 1.0 or older)")
	}
	if c.Redundancy != nil {
		c.Redundancy.print(out)
	}
	return nil
}

func (c clusterStatus) printProblems(out io.Writer) {
	for _, trouble := range c.troubles() {
		if c.nodeOf(trouble) == "" {
			trouble = "the responding node: " + trouble
		}
		fmt.Fprintln(out, "TROUBLE on", trouble)
	}

	for _, f := range c.Findings {
		if f.Effect == health.Notice {
			fmt.Fprintf(out, "NOTICE on %s: %s\n", f.Node, f.Message)
		}
	}
}

type pinStatus struct {
	Total int `json:"total"`
	Items []struct {
		Cliente uint64 `json:"cliente_id"`
		Node    string `json:"node"`
	} `json:"items"`
}

func (p pinStatus) print(out io.Writer, accepting []string) {
	fmt.Fprintln(out, "Pinned accounts:", p.Total)

	shown := p.Items[:min(len(p.Items), maxPrintedPins)]
	for _, pin := range shown {
		var remark string
		if !slices.Contains(accepting, pin.Node) {
			remark = ", which accepts no accounts now"
		}
		fmt.Fprintf(out, "  - %d to %s%s\n", pin.Cliente, pin.Node, remark)
	}
	if rest := p.Total - len(shown); rest > 0 {
		fmt.Fprintf(out, "  - and %d more (--json lists %d)\n", rest, len(p.Items))
	}
}

type backupStatus struct {
	GoodAt      string `json:"good_at"`
	VerifiedAt  string `json:"verified_at"`
	NotVerified string `json:"not_verified"`
}

func (b backupStatus) print(out io.Writer) {
	fmt.Fprintf(out, "Last good backup: %s (last trial restore: %s)\n", cmp.Or(b.GoodAt, "never"), cmp.Or(b.VerifiedAt, "never"))
	if b.NotVerified != "" {
		fmt.Fprintln(out, "  - not verified:", b.NotVerified)
	}
}

type rollbackStatus struct {
	Possible bool   `json:"possible"`
	Release  string `json:"release"`
	Kept     bool   `json:"kept"`
	Fresh    bool   `json:"fresh"` // no earlier release has used the database
}

func (r rollbackStatus) print(out io.Writer, keptBy []string) {
	if r.Fresh && !r.Kept {
		return
	}

	verdict := "no longer possible (see end-rollback in the audit log)"
	if r.Kept {
		verdict = "possible, and kept by --keep-rollback on " + strings.Join(keptBy, ", ")
	} else if r.Possible {
		verdict = "possible, until a feature that needs a later release is used"
	}

	fmt.Fprintf(out, "Rollback to %s: %s\n", r.Release, verdict)
}

type redundancyStatus struct {
	Survives *bool    `json:"survives_machine_loss"`
	Problems []string `json:"problems"`
	Expected bool     `json:"expected"`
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
