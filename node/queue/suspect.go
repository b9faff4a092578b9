package queue

// FaultSuspect is the fax.LineState.Fault of a line that can dial, but whose calls keep failing.
const FaultSuspect = "suspect: calls to several numbers have failed"
