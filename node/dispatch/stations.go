package dispatch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/modem/station"
)

// Limits on the stations file.
const (
	maxStations     = 2000    // numbers; the least recently updated is evicted
	maxStationsFile = 4 << 20 // bytes; a larger file is invalid
)

// stations is this node's local record of remote stations by number, used if there is
// no Memory. Saving it to a file is best effort: a call neither waits for it nor fails
// because of it.
type stations struct {
	path string

	mu    sync.Mutex
	known map[string]stationEntry
}

type stationEntry struct {
	Number string        `json:"number"`
	At     fax.Millis    `json:"at"`
	Known  station.Known `json:"known"`
}

// openStations reads the file of fax machine capabilities at path, if it exists. With an error
// it returns an empty, usable table, whose next update overwrites the file.
func openStations(path string) (*stations, error) {
	s := &stations{path: path, known: make(map[string]stationEntry)}
	all, err := readStations(path)
	for _, l := range all[:min(len(all), maxStations)] {
		s.known[l.Number] = l
	}
	return s, err
}

func readStations(path string) ([]stationEntry, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxStationsFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxStationsFile {
		return nil, fmt.Errorf("file %s is larger than the limit of %d bytes", path, maxStationsFile)
	}
	var all []stationEntry
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

func (s *stations) of(number string) station.Known {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.known[number].Known
}

// learn stores a station's capabilities, and writes the file only if they changed. Of two
// concurrent calls to a number, the later to end wins.
func (s *stations) learn(number string, k station.Known, now fax.Millis) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if k == (station.Known{}) || k == s.known[number].Known {
		return nil
	}
	s.known[number] = stationEntry{Number: number, At: now, Known: k}
	if len(s.known) > maxStations {
		delete(s.known, s.oldestLocked())
	}
	return s.writeLocked()
}

func (s *stations) all() []stationEntry {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.known), func(a, b stationEntry) int { return strings.Compare(a.Number, b.Number) })
}

// forget removes the local capabilities file after its import into the ledger.
func (s *stations) forget() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.known)
	if err := os.Remove(s.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (s *stations) oldestLocked() (number string) {
	for n, l := range s.known {
		if o := s.known[number]; number == "" || l.At < o.At || l.At == o.At && n < number {
			number = n
		}
	}
	return number
}

func (s *stations) writeLocked() error {
	all := make([]stationEntry, 0, len(s.known))
	for _, l := range s.known {
		all = append(all, l)
	}
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return durable.WriteFile(s.path, data, 0o600)
}
