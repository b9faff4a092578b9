package agreed

import "time"

const maxActivityAge = 36_500 * 24 * time.Hour

// ActivityArchiveAfter is the age at which activity entries move from the ledger into segments.
var ActivityArchiveAfter = span("activity-archive-after",
	"The age at which entries of the activity record move from the ledger on every server into documents. A disconnected site may be unable to read older entries.",
	"30d", time.Hour, maxActivityAge)

// ActivityRetention is the age at which activity entries are deleted, or 0 if they are kept.
var ActivityRetention = setting("activity-retention",
	"How long entries of the activity record are kept, at least 1d. Older entries are deleted for good. 0s keeps them forever.",
	"0s", readActivityRetention, writeSpan)

// ActivityRetentionText returns the stored text of ActivityRetention, or "".
func ActivityRetentionText(stored Stored) string {
	s, _ := stored.find(ActivityRetention.name)
	return s.Value
}

// readActivityRetention rejects short periods, because 6m is more likely meant as months than as
// minutes.
func readActivityRetention(value string) (time.Duration, error) {
	if _, err := readSpan(value, 0, 0); err == nil {
		return 0, nil
	}
	return readSpan(value, 24*time.Hour, maxActivityAge)
}
