package appsync

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	wastore "go.mau.fi/whatsmeow/store"
	waLog "go.mau.fi/whatsmeow/util/log"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// draft is a collection with changes that are not stored yet. It implements the AppStateStore of its processor, so that whatsmeow verifies
// and encodes patches against it. A draft must be discarded after an error.
type draft struct {
	syncer    *Syncer
	client    *whatsmeow.Client
	name      appstate.WAPatchName
	base      account.Collection // the stored state
	processor *appstate.Processor

	state    appstate.HashState
	replaces bool              // the draft starts from nothing instead of from base
	macs     map[string][]byte // changed value MACs by index MAC; nil if removed
	values   map[string]value  // changed values by path
	changes  []Change          // in the order of the patches; unused if replaces is set

	unverified bool // see account.Collection
	hasRepeats bool // the snapshot repeats a record, so whatsmeow needs the phone's copy for its own
}

// newDraft returns a draft that continues from the stored state.
func (s *Syncer) newDraft(client *whatsmeow.Client, name appstate.WAPatchName, base account.Collection) *draft {
	d := &draft{
		syncer: s, client: client, name: name, base: base, state: appstate.HashState{Version: base.Version, Hash: base.Hash},
		macs: make(map[string][]byte), values: make(map[string]value), unverified: base.Unverified,
	}
	d.processor = appstate.NewProcessor(&wastore.Device{AppStateKeys: client.Store.AppStateKeys, AppState: d}, waLog.Noop)
	return d
}

// reset empties the draft for a snapshot.
func (d *draft) reset() {
	d.state = appstate.HashState{}
	d.replaces = true
	d.changes = nil
	d.unverified = false
	clear(d.macs)
	clear(d.values)
}

func (d *draft) GetAppStateVersion(context.Context, string) (uint64, [128]byte, error) {
	return d.state.Version, d.state.Hash, nil
}

func (d *draft) PutAppStateVersion(_ context.Context, _ string, version uint64, hash [128]byte) error {
	d.state = appstate.HashState{Version: version, Hash: hash}
	return nil
}

func (d *draft) DeleteAppStateVersion(context.Context, string) error {
	d.reset()
	return nil
}

func (d *draft) GetAppStateMutationMAC(ctx context.Context, _ string, indexMAC []byte) ([]byte, error) {
	if mac, changed := d.macs[string(indexMAC)]; changed || d.replaces {
		return mac, nil
	}
	return d.syncer.cfg.Store.CollectionMAC(ctx, string(d.name), indexMAC)
}

func (d *draft) PutAppStateMutationMACs(_ context.Context, _ string, _ uint64, added []wastore.AppStateMutationMAC) error {
	for _, m := range added {
		d.macs[string(m.IndexMAC)] = m.ValueMAC
	}
	return nil
}

func (d *draft) DeleteAppStateMutationMACs(_ context.Context, _ string, indexMACs [][]byte) error {
	for _, indexMAC := range indexMACs {
		d.macs[string(indexMAC)] = nil
	}
	return nil
}

// applySnapshot sets the values of an empty draft. Records have no order, so of two with the same index the later timestamp wins.
func (d *draft) applySnapshot(records []appstate.Mutation) {
	for _, m := range records {
		if !isKept(m.Index) {
			continue
		}
		path := pathOf(m.Index)
		if other, exists := d.values[path]; !exists || other.Value.GetTimestamp() <= m.Action.GetTimestamp() {
			d.values[path] = value{Entry{m.Index, keptPart(m.Action)}, m.IndexMAC}
		}
	}
}

// applyPatch applies the mutations of one patch to the values, and records its net changes. A phone that rotates its key removes an entry
// and sets it again in one patch, which changes nothing.
func (d *draft) applyPatch(ctx context.Context, mutations []appstate.Mutation) error {
	var changes []Change
	position := make(map[string]int) // in changes, by path
	for _, m := range mutations {
		if !isKept(m.Index) {
			continue
		}
		path := pathOf(m.Index)
		old, err := d.value(ctx, path)
		if err != nil {
			return err
		}
		next, shown := value{Entry: Entry{Index: m.Index}}, removal(m.Action.GetTimestamp())
		if m.Operation == waServerSync.SyncdMutation_SET {
			shown = keptPart(m.Action)
			next.Value, next.indexMAC = shown, m.IndexMAC
		} else if !bytes.Equal(old.indexMAC, m.IndexMAC) { // another record has set the value since
			continue
		}
		d.values[path] = next
		if i, repeated := position[path]; repeated {
			changes[i].Value = shown
		} else {
			position[path], changes = len(changes), append(changes, Change{Entry{m.Index, shown}, old.Value})
		}
	}
	d.changes = append(d.changes, slices.DeleteFunc(changes, func(c Change) bool { return proto.Equal(c.Value, c.Old) })...)
	return nil
}

// removal returns the Value of a Change that removes an entry.
func removal(unixMilli int64) *waSyncAction.SyncActionValue {
	return &waSyncAction.SyncActionValue{Timestamp: proto.Int64(cmp.Or(unixMilli, time.Now().UnixMilli()))}
}

// value returns the draft's value at a path, or the zero value if there is none.
func (d *draft) value(ctx context.Context, path string) (value, error) {
	if v, changed := d.values[path]; changed || d.replaces {
		return v, nil
	}
	stored, err := d.syncer.loadValues(ctx, d.name, path)
	if len(stored) == 0 {
		return value{}, err
	}
	return stored[0], nil
}

// differences returns how the draft differs from the stored collection, oldest first. The first fetch has no differences.
func (d *draft) differences(ctx context.Context) ([]Change, error) {
	if !d.base.Synced {
		return nil, nil
	}
	if !d.replaces {
		return d.changes, nil
	}
	stored, err := d.syncer.loadValues(ctx, d.name, pathPrefix(nil))
	if err != nil {
		return nil, err
	}
	var changes []Change
	old := make(map[string]*waSyncAction.SyncActionValue, len(stored))
	for _, v := range stored {
		path := pathOf(v.Index)
		if old[path] = v.Value; d.values[path].Value == nil {
			changes = append(changes, Change{Entry{v.Index, removal(0)}, v.Value})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(d.values)) {
		if v := d.values[path]; v.Value != nil && !proto.Equal(v.Value, old[path]) {
			changes = append(changes, Change{v.Entry, old[path]})
		}
	}
	slices.SortStableFunc(changes, func(a, b Change) int { return cmp.Compare(a.Value.GetTimestamp(), b.Value.GetTimestamp()) })
	return changes, nil
}

// commit stores the draft's events, and then the draft.
func (d *draft) commit(ctx context.Context) error {
	sameState := d.state == appstate.HashState{Version: d.base.Version, Hash: d.base.Hash} && d.unverified == d.base.Unverified
	if d.base.Synced && sameState && len(d.macs) == 0 {
		return nil
	}
	changes, err := d.differences(ctx)
	if err != nil {
		return err
	}
	cfg := &d.syncer.cfg
	for _, change := range changes {
		for _, e := range cfg.Report(ctx, d.client, change) {
			if err := cfg.Events.Put(ctx, e.Name, e.At, e.Payload); err != nil && !errors.Is(err, account.ErrValueRejected) {
				return err
			}
		}
	}
	update := account.CollectionUpdate{
		Version: d.state.Version, Hash: d.state.Hash, Unverified: d.unverified, Replace: d.replaces, MACs: d.macs,
	}
	for _, v := range d.values {
		stored, err := v.encode()
		if err != nil {
			return err
		}
		update.Values = append(update.Values, stored)
	}
	return cfg.Store.UpdateCollection(ctx, d.client.Store.GetJID(), string(d.name), update)
}
