package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/migrations"
	"session-manager/node/store/overview"
)

// Feature is something that the nodes of an earlier release would misread.
type Feature struct {
	Name    string // as callers know it, such as a field or a route
	Version int    // the first migrations.Version that has the feature
}

// Versions applies the version rule, which DESIGN.md describes under "Upgrades".
type Versions struct {
	db      *database.Client
	members migrations.ListMembers
	nodes   *overview.Nodes
	audit   *AuditLog
}

// NewVersions returns the version rule of db. members is nil in a command, which therefore can't be the first to use a feature.
func NewVersions(db *database.Client, members migrations.ListMembers, nodes *overview.Nodes, audit *AuditLog) *Versions {
	return &Versions{db: db, members: members, nodes: nodes, audit: audit}
}

// Require returns nil if a feature may be used, and otherwise account.ErrUpgradeIncomplete, account.ErrRollbackKept or the database's
// error. The first use of a version locks all earlier releases out of the database, and is audited. That entry names
// account.CallerOf(ctx).
//
// Call Require in the transaction that stores the feature's data, so that a request that fails doesn't end the rollback.
func (v *Versions) Require(ctx context.Context, feature Feature) error {
	var minimum int
	err := v.db.QueryRow(ctx, "SELECT min_version FROM birth WHERE id = 1").Scan(&minimum)
	if err != nil || minimum >= feature.Version {
		return v.db.WrapError(err)
	}

	if err := v.checkNodes(ctx, feature); err != nil {
		return err
	}

	entry := account.CallerOf(ctx)
	entry.At = time.Now().UTC()
	entry.Method = account.AuditCommand
	entry.Path = "end-rollback"
	entry.Status = http.StatusOK
	entry.Node = v.db.Process.Node
	entry.Changed = []string{feature.Name}

	return v.db.WrapError(v.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		raised, err := database.RowsAffected(v.db.Exec(ctx, "UPDATE birth SET min_version = $1 WHERE min_version < $1", feature.Version))
		if err != nil || raised == 0 { // a concurrent request was first
			return err
		}
		return v.audit.PutAuditEntry(ctx, entry)
	}))
}

// WasUpgraded reports whether a release before 1.2 has set up the database.
func (v *Versions) WasUpgraded(ctx context.Context) (upgraded bool, err error) {
	err = v.db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM birth WHERE id = 1 AND upgraded)").Scan(&upgraded)
	return upgraded, v.db.WrapError(err)
}

// checkNodes returns an error unless every node has the feature and allows its first use. Tenants see the errors, so they name no node.
func (v *Versions) checkNodes(ctx context.Context, feature Feature) error {
	release := migrations.ReleaseOf(feature.Version)
	incomplete := func(reason string) error {
		return fmt.Errorf("%w: %s needs release %s on every node, and %s", account.ErrUpgradeIncomplete, feature.Name, release, reason)
	}

	members, err := v.listMembers(ctx)
	if err != nil {
		v.db.Logger.Warn("reading the nodes' versions failed", "err", err)
		return incomplete("their versions can't be read now")
	}

	if slices.ContainsFunc(members, func(m migrations.Member) bool { return m.KeepsRollback }) {
		return fmt.Errorf("%w: %s needs release %s, so it is unavailable until the nodes run without --keep-rollback",
			account.ErrRollbackKept, feature.Name, release)
	}
	if slices.ContainsFunc(members, func(m migrations.Member) bool { return m.Version < feature.Version }) {
		return incomplete("a node has an earlier one")
	}

	// A node that has lost etcd may still run accounts (rule 5), and a node that has crashed may have had --keep-rollback.
	records, err := v.nodes.List(ctx)
	if err != nil {
		return err
	}
	for _, record := range records {
		if !slices.ContainsFunc(members, func(m migrations.Member) bool { return m.Name == record.Name }) {
			return incomplete("a node is down; an operator must start or dismiss it")
		}
	}
	return nil
}

func (v *Versions) listMembers(ctx context.Context) ([]migrations.Member, error) {
	if v.members == nil {
		return nil, errors.New("this process doesn't use etcd")
	}
	return v.members(ctx)
}
