package ledger

import "time"

// FaxTimeout is how long a node waits for the outcome of a command that SendsFax: long enough to measure a link that has become slow.
const FaxTimeout = time.Minute

// SendsFax reports whether cmd queues a fax. Once committed, it must not look like a failure, or its author
// would send the fax again. Its caller must not expect the local ledger to have the fax.
func SendsFax(cmd Command) bool {
	switch cmd.(type) {
	case Submit, SubmitAll, StageOrder, SubmitOrder, Resend:
		return true
	}
	return false
}
