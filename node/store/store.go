package store

import (
	"context"
	"log/slog"

	"session-manager/node/lib/tally"
	"session-manager/node/ownership"
	"session-manager/node/store/admin"
	"session-manager/node/store/botpauses"
	"session-manager/node/store/bridges"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/dump"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/finder"
	"session-manager/node/store/links"
	"session-manager/node/store/migrations"
	"session-manager/node/store/optouts"
	"session-manager/node/store/outbox"
	"session-manager/node/store/overview"
	"session-manager/node/store/purge"
	"session-manager/node/store/rejected"
	"session-manager/node/store/seal"
	"session-manager/node/store/searchindex"
	"session-manager/node/store/settings"
	"session-manager/node/store/traffic"
	"session-manager/node/store/webhooks"
)

// Config says where the store is and how to connect to it.
type Config struct {
	URL string // postgres://... or sqlite:FILE
	// PasswordFile holds Postgres's password. It is read for each new connection. If empty, the password in URL is
	// used.
	PasswordFile string
	Process      ownership.Process // names this node's connections and fences
	Log          *slog.Logger
	MaxConns     int // maximum connections to Postgres; 0 means 16. SQLite has one for writes and two for reads
	// OnRejected, if set, is called for each value of an account that the database rejects.
	OnRejected func()
	// Results, if set, counts the results of accounts' writes.
	Results *tally.Tally
	// MasterKeys is the content of the key file, or nil. A store that has never been used is encrypted if it is set.
	MasterKeys *seal.MasterKeys
	// NeedsSecrets makes Open fail before it changes anything if the store is encrypted and MasterKeys is nil. Wrong keys always do.
	NeedsSecrets bool
	// MustBeUsed makes Open fail with database.ErrNeverUsed, before it creates any table, unless a node has used the store.
	MustBeUsed bool

	// migrations.Options describes these fields.
	Members migrations.ListMembers
	DataDir string
	DryRun  bool
}

// Store holds the parts of the shared database that any node may use, whoever owns an account. All of them are safe for
// concurrent use.
type Store struct {
	DB      *database.Client
	Keyring *seal.Keyring

	Fences     *fence.Fences
	Heartbeats *fence.Heartbeats
	Identity   *fence.IdentityStore
	Probe      *fence.Probe

	Contacts  *contacts.Directory
	Settings  *settings.Store
	Events    *eventlog.Store
	Index     *chatindex.Index
	Search    *searchindex.Index
	Devices   *device.Store
	OptOuts   *optouts.Store
	BotPauses *botpauses.Store
	Bridges   *bridges.Store
	Outbox    *outbox.Store
	Links     *links.Store
	Rejected  *rejected.Store
	Finder    *finder.Finder

	Eraser *purge.Eraser
	Pruner *purge.Pruner

	Webhooks   *webhooks.Store
	Deliveries *webhooks.Deliveries

	Accounts    *admin.Accounts
	Keys        *admin.Keys
	Plans       *admin.Plans
	Audit       *admin.AuditLog
	Quarantine  *admin.QuarantineStore
	Versions    *admin.Versions
	WebVersions *admin.WebVersions

	Counters *overview.Counters
	Nodes    *overview.Nodes
	Problems *overview.Problems
	Traffic  *traffic.Counter

	Backups  *dump.Backups
	Importer *dump.Importer
	Exporter *dump.Exporter
}

// Open connects to the database and brings its schema up to date. Errors name the address, never the password.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	db, err := connect(ctx, cfg)
	if err != nil {
		return nil, err
	}

	var identity *fence.IdentityStore
	var keyring *seal.Keyring
	options := migrations.Options{MasterKeys: cfg.MasterKeys, Members: cfg.Members, DataDir: cfg.DataDir, DryRun: cfg.DryRun}
	err = migrations.Run(ctx, db, options)
	if err == nil {
		err = checkKeys(ctx, db, cfg) // another process may have been the first to use the store meanwhile
	}
	if err == nil {
		keyring, err = seal.OpenKeyring(ctx, db, cfg.MasterKeys)
	}
	if err == nil {
		identity, err = fence.OpenIdentityStore(ctx, db)
	}
	if err == nil {
		err = db.Polls.PingContext(ctx) // connect now, while a connection is sure to be free
	}
	if err != nil {
		return nil, abandon(db, err)
	}

	migrations.ResetRole(ctx, db)
	if cfg.Process != seal.CommandProcess {
		db.Pool.WarnUnsafe(ctx, cfg.Log)
	}
	if db.Kind() == "sqlite" {
		db.EnableGroupCommit()
	}
	return newStore(db, identity, keyring, cfg.Members), nil
}

// newStore connects the parts and starts their background writers.
func newStore(db *database.Client, identity *fence.IdentityStore, keyring *seal.Keyring, members migrations.ListMembers) *Store {
	s := &Store{
		DB:          db,
		Keyring:     keyring,
		Fences:      fence.NewFences(db),
		Heartbeats:  fence.NewHeartbeats(db, identity),
		Identity:    identity,
		Probe:       fence.NewProbe(db),
		Contacts:    contacts.NewDirectory(db),
		Settings:    settings.NewStore(db, keyring),
		Index:       chatindex.New(db),
		Search:      searchindex.New(db),
		Devices:     device.NewStore(db),
		Outbox:      outbox.NewStore(db),
		Links:       links.NewStore(db),
		Traffic:     traffic.NewCounter(db),
		Webhooks:    webhooks.NewStore(db, keyring),
		Deliveries:  webhooks.NewDeliveries(db),
		Audit:       admin.NewAuditLog(db),
		Quarantine:  admin.NewQuarantineStore(db.Pool),
		WebVersions: admin.NewWebVersions(db),
		Backups:     dump.NewBackups(db, identity, keyring),
		Importer:    dump.NewImporter(db, keyring),
	}
	s.Events = eventlog.NewStore(db, s.Contacts, s.Index)
	s.OptOuts = optouts.NewStore(db, s.Contacts)
	s.Bridges = bridges.NewStore(db, s.Outbox)
	s.BotPauses = botpauses.NewStore(db, s.Contacts)
	s.Pruner = purge.NewPruner(db, s.Webhooks.CountExpired)
	s.Rejected = rejected.NewStore(db, s.Contacts)
	s.Finder = finder.New(db, s.Contacts, s.Rejected)
	s.Eraser = purge.NewEraser(db, s.Contacts, s.Settings, s.Events, s.Pruner, s.Rejected)
	s.Accounts = admin.NewAccounts(db, s.Webhooks)
	s.Counters, s.Nodes, s.Problems = overview.NewCounters(db), overview.NewNodes(db), overview.NewProblems(db)
	s.Versions = admin.NewVersions(db, members, s.Nodes, s.Audit)
	s.Settings.RequireVersion = s.Versions.RequireForSettings
	s.Webhooks.RequireVersion = s.Versions.RequireForWebhook
	s.Plans = admin.NewPlans(db, s.Versions)
	s.Keys = admin.NewKeys(db, s.Versions, s.Webhooks)
	s.Exporter = dump.NewExporter(db, keyring, s.Contacts)
	return s
}

// Close writes everything that is still buffered and closes the connections.
func (s *Store) Close() error {
	s.Events.Close()
	s.Accounts.Close()
	s.Devices.Close()
	s.Counters.Close()
	s.Rejected.Close()
	return s.DB.Close()
}
