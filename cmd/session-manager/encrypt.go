package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/reseal"
	"session-manager/node/store/seal"
)

// conversionFlags are the flags of encrypt and decrypt.
type conversionFlags struct {
	keyedStoreFlags
	Etcd []string
	etcdFlags
	Yes bool
}

type encryptCmd struct{ conversionFlags }

// Run encrypts the credentials and secrets in an existing store.
func (c *encryptCmd) Run(ctx context.Context, s streams) error {
	if c.StoreKeyFile == "" {
		return usageError{errors.New("--store-key-file: required. Pass the nodes' key file; 'store-key new' creates one")}
	}
	if !c.Yes {
		return usageError{errors.New("after encrypt, losing the key file means linking every account again. " +
			"Keep a copy of the key file apart from your backups, then pass --yes")}
	}
	return c.withConverter(ctx, s, func(converter *reseal.Converter) error {
		n, err := converter.Encrypt(ctx)
		if err != nil {
			return explainConversion(converter.Keyring, "encrypt", err)
		}
		next := "Take a new backup, and destroy the earlier ones, which are not encrypted."
		if converter.DB.Kind() == "postgres" {
			next = "Unencrypted copies remain in Postgres's files until you run VACUUM (FULL, ANALYZE). " +
				"It blocks each table for a while, so stop the nodes first.\n" + next
		}
		_, err = fmt.Fprintf(s.out, "The database is encrypted with master key %s from %s. Rows converted: %d.\n%s\n",
			converter.Keyring.State().Master, c.StoreKeyFile, n, next)
		return err
	})
}

type decryptCmd struct{ conversionFlags }

// Run reverses encrypt.
func (c *decryptCmd) Run(ctx context.Context, s streams) error {
	if c.StoreKeyFile == "" {
		return usageError{errors.New("--store-key-file: required. Pass the file that the database was encrypted with")}
	}
	if !c.Yes {
		return usageError{errors.New("after decrypt, anyone who has the database or a new backup can act as your accounts. " +
			"To confirm, pass --yes")}
	}
	return c.withConverter(ctx, s, func(converter *reseal.Converter) error {
		n, err := converter.Decrypt(ctx)
		if err != nil {
			return explainConversion(converter.Keyring, "decrypt", err)
		}
		_, err = fmt.Fprintf(s.out, "The database is not encrypted. Rows converted: %d.\n"+
			"You can remove --store-key-file from the nodes. Keep the file for as long as you keep encrypted backups.\n", n)
		return err
	})
}

// withConverter connects to the store, and to etcd if the flags name one, and calls convert.
func (c *conversionFlags) withConverter(ctx context.Context, s streams, convert func(*reseal.Converter) error) error {
	settings, err := c.etcdFlags.load(c.Etcd)
	if err != nil {
		return usageError{err}
	}
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	printer := conversionPrinter{out: s.err, printedAt: time.Now()}
	converter := &reseal.Converter{DB: st.DB, Keyring: st.Keyring, Progress: printer.print}
	if len(c.Etcd) > 0 {
		client, err := openClusterEtcd(ctx, settings, st)
		if err != nil {
			return err
		}
		defer client.Close()
		converter.Members = client.Processes
	}
	return convert(converter)
}

// openClusterEtcd connects to the etcd of the store's cluster. Any other etcd or prefix would appear to have no node that objects.
func openClusterEtcd(ctx context.Context, settings app.Etcd, st *store.Store) (*etcd.Client, error) {
	record, err := st.Identity.ReadIdentity(ctx)
	if err != nil {
		return nil, err
	}
	client, err := etcd.Open(etcd.Config{
		Endpoints: settings.Endpoints, Prefix: settings.Prefix, TLS: settings.TLS, Username: settings.Username,
		PasswordFile: settings.PasswordFile, Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, usageError{fmt.Errorf("--etcd: %w", err)}
	}
	switch id, _, err := client.Cluster(ctx); {
	case err != nil:
		return nil, errors.Join(fmt.Errorf("etcd %s: %w", strings.Join(settings.Endpoints, ","), err), client.Close())
	case id.UUID != record.Identity.UUID:
		return nil, errors.Join(usageError{errors.New("this etcd doesn't belong to the database's cluster. " +
			"Pass the same --etcd, --etcd-prefix and --store as the nodes")}, client.Close())
	}
	return client, nil
}

// explainConversion adds to an error the state in which the store is left, and what to do next.
func explainConversion(keyring *seal.Keyring, command string, err error) error {
	switch mode := keyring.State().Mode; {
	case mode == seal.Encrypting || mode == seal.Decrypting:
		return fmt.Errorf("%w. The database is partly encrypted, and nodes that have the key file keep working. Run %s again", err, command)
	case errors.Is(err, seal.ErrNodesNotReady):
		return fmt.Errorf("%w. Nothing was changed. Every running node needs the same --store-key-file as this command. "+
			"Correct that, and run %s again", err, command)
	}
	return err
}

// conversionInterval is the time between two lines about the same table.
const conversionInterval = 2 * time.Second

// conversionPrinter prints the progress of a conversion.
type conversionPrinter struct {
	out       io.Writer
	stage     reseal.Stage
	printedAt time.Time
}

var conversionStages = map[reseal.Stage]string{
	reseal.Waiting:    "Waiting for the nodes to confirm the change...",
	reseal.Converting: "Converting...",
	reseal.Verifying:  "Checking that every row is converted...",
	reseal.Wiping:     "Removing unencrypted copies from the database file...",
}

func (c *conversionPrinter) print(p reseal.Progress) {
	if p.Stage != c.stage || p.Stage == reseal.Waiting {
		fmt.Fprintln(c.out, conversionStages[p.Stage])
		c.stage, c.printedAt = p.Stage, time.Now()
	}
	if p.IsTableDone && p.Converted > 0 || p.Table != "" && time.Since(c.printedAt) >= conversionInterval {
		fmt.Fprintf(c.out, "  %s: %d read, %d converted\n", p.Table, p.Read, p.Converted)
		c.printedAt = time.Now()
	}
}
