package dispatch

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
)

// Memory is the cluster-wide record of the remote stations that nodes have called.
type Memory interface {
	// Deprecated: Shared is not called.
	Shared() bool
	Station(number string) (ledger.Station, error)
	// IfOther returns the value of agreed.OtherStation.
	IfOther() string
	// Canonical returns the canonical form of a number stored by an older release.
	Canonical(number string) string
	// Past returns how far earlier sent faxes have been imported into the record. Sent
	// returns those faxes, oldest first.
	Past() (ledger.Past, error)
	Sent(after fax.Place, limit int) ([]fax.Job, error)
}

// Batch sizes for the import.
const (
	fileBatch = 20                // stations from the file, with all their traits
	pastJobs  = ledger.MaxLessons // each job may be for a different station
)

// learn stores the station's capabilities and ID after a call. It does not wait for the
// ledger.
func (d *Dispatch) learn(m *stationCheck, rep modem.Report, f ledger.Finish) {
	if !m.shared {
		if err := d.remote.learn(m.record.Number, rep.Known, f.At); err != nil {
			d.cfg.Log.Warn("cannot save the capabilities of remote fax machines to disk", "job", m.job, "err", err)
		}
		return
	}
	if s, ok := m.update(rep, f); ok {
		d.proposeStation(m.job, s)
	}
}

func (d *Dispatch) proposeStation(job string, s ledger.Station) {
	d.done.Go(func() {
		for wait := retryFirst; ; wait = min(2*wait, retryMax) {
			_, err := d.propose(d.settle, ledger.Learn{Stations: []ledger.Station{s}})
			if err == nil || refused(err) || pause.For(d.settle, wait) != nil {
				if err != nil {
					d.cfg.Log.Warn("cannot store the ID and capabilities of the remote fax machine; will retry after a later call", "job", job, "err", err)
				}
				return
			}
		}
	})
}

// share imports this node's stations file and the station IDs of earlier sent faxes.
func (d *Dispatch) share(ctx context.Context) {
	for {
		done, err := d.shareNow(ctx)
		if done {
			return
		}
		if err != nil {
			d.cfg.Log.Warn("cannot copy this node's saved capabilities of remote fax machines to the cluster; will retry", "err", err)
		}
		if pause.For(ctx, idle) != nil {
			return
		}
	}
}

func (d *Dispatch) shareNow(ctx context.Context) (done bool, err error) {
	for part := range slices.Chunk(d.remote.all(), fileBatch) {
		var c ledger.Learn
		for _, l := range part {
			c.Stations = append(c.Stations, ledger.Station{Number: d.cfg.Memory.Canonical(l.Number), Traits: changed(nil, l.Known, l.At)})
		}
		if _, err := d.propose(ctx, c); err != nil {
			return false, err
		}
	}
	if err := d.remote.forget(); err != nil {
		return false, err
	}
	past, err := d.cfg.Memory.Past()
	for err == nil && !past.Done && d.cfg.Cluster.IsLeader() {
		begun := time.Now()
		if past, err = d.readPast(ctx, past); err == nil && pause.For(ctx, time.Since(begun)) != nil {
			return false, nil
		}
	}
	return past.Done, err
}

// readPast imports the station IDs from one batch of earlier sent faxes, and returns where
// the next batch starts.
func (d *Dispatch) readPast(ctx context.Context, past ledger.Past) (ledger.Past, error) {
	jobs, err := d.cfg.Memory.Sent(past.Until, pastJobs)
	if err != nil {
		return past, err
	}
	found := map[string]ledger.Station{}
	for i := range jobs {
		j := &jobs[i]
		past.Until = fax.Place{At: j.Submitted, ID: j.ID}
		if j.Last == nil {
			continue
		}
		if j.To == "" {
			j.To = d.cfg.Memory.Canonical(j.Number)
		}
		number := ledger.StationOf(j)
		found[number] = ledger.Station{Number: number}.Merge(found[number]).
			Merge(ledger.Station{Names: []ledger.StationName{{Text: j.Last.Remote, At: j.Last.Ended}}})
	}
	past.Done = len(jobs) < pastJobs
	c := ledger.Learn{Past: &past}
	for _, s := range found {
		c.Stations = append(c.Stations, s)
	}
	slices.SortFunc(c.Stations, func(a, b ledger.Station) int { return strings.Compare(a.Number, b.Number) })
	_, err = d.propose(ctx, c)
	return past, err
}

func traits(k station.Known) map[string]json.RawMessage {
	all := map[string]json.RawMessage{}
	if data, err := json.Marshal(k); err == nil {
		_ = json.Unmarshal(data, &all) // just marshalled
	}
	return all
}

// changed returns the capabilities of a fax machine that differ between stored and current. A
// removed capability gets an empty value, so that all nodes delete it.
func changed(stored []ledger.Trait, current station.Known, at fax.Millis) (news []ledger.Trait) {
	now := traits(current)
	for _, t := range stored {
		if _, ok := now[t.Name]; !ok {
			now[t.Name] = nil
		}
	}
	for name, value := range now {
		i := slices.IndexFunc(stored, func(t ledger.Trait) bool { return t.Name == name })
		switch {
		case i < 0:
			news = append(news, ledger.Trait{Name: name, Value: string(value), At: at})
		case stored[i].Value != string(value):
			news = append(news, ledger.Trait{Name: name, Value: string(value), At: max(at, stored[i].At+1)})
		}
	}
	slices.SortFunc(news, func(a, b ledger.Trait) int { return strings.Compare(a.Name, b.Name) })
	return news
}

// knownBy decodes a station's stored properties, ignoring those that this release cannot
// read.
func knownBy(all []ledger.Trait) (k station.Known) {
	for _, t := range all {
		if t.Value == "" {
			if t.Name == "jbig" { // only a release without JBIG removes this trait, at any call
				k.JBIG = station.Trouble{Count: 1, Last: t.At.Time().Truncate(time.Second)}
			}
			continue
		}
		next := k
		if data, err := json.Marshal(map[string]json.RawMessage{t.Name: json.RawMessage(t.Value)}); err == nil && json.Unmarshal(data, &next) == nil {
			k = next
		}
	}
	return k
}
