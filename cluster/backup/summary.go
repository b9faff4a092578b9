package backup

import (
	"encoding/json"
	"os"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// writeSummary records what a backup holds, so that List needs no passphrase.
func writeSummary(stem string, r Result) error {
	b := fax.Backup{Verified: fax.At(time.Now()), Documents: r.Documents}
	if !r.ArchivedIncluded {
		b.Omitted = r.Archived
	}
	data, _ := json.Marshal(b) // cannot fail
	return durable.WriteFile(stem+suffixSummary, data, 0o600)
}

// List describes the series' backups, newest first. It may run during Add.
func (x *Series) List() (backups []fax.Backup, err error) {
	times, err := x.Times()
	for _, at := range slices.Backward(times) {
		b := fax.Backup{Path: x.stem(at) + suffixBackup, Made: fax.At(at)}
		data, _ := os.ReadFile(x.stem(at) + suffixSummary)
		_ = json.Unmarshal(data, &b) // without a summary, Verified stays 0
		if b.Warning, err = x.Warning(at); err != nil {
			break
		}
		backups = append(backups, b)
	}
	return backups, err
}
