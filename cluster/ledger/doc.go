// Package ledger implements the cluster's replicated state machine, which holds accounts,
// rules, members, jobs, received faxes, events and the activity record. Package consensus
// delivers commands to it through Raft, and package internal/storage keeps the state on disk.
//
// A command is a struct with an apply method, which writes to a delta, and a row in commandTable.
// Most files hold the commands, records and queries of one subject:
//   - Core: ledger, apply, command*, codec, delta (the buckets), state, changes, deduplication.
//   - Releases: compatibility, upgrade, format, frozen_errors, state_digest.
//   - People: accounts, account_*, groups, departments, sessions, seats, visitors, external_*, deputies,
//     departures, offboarding*.
//   - Sending: jobs, job_*, orders, resend, failover, dial_plan, stations, trunks, fax_drafts,
//     draft_handover, replies.
//   - Receiving: received*, routing_rules, assignment, trays, cabinet, readings, answers, search.
//   - Whose turn it is: turns, handovers, task_*, outsiders, inbox*.
//   - Notification: events, alarms, escalation, deliver*, destinations, mail*.
//   - Audit and deletion: activity*, segments, retention*, deletion, traces, tombstone_expiry.
//   - Cluster: members, join_tokens, key_rotation, settings, policy, snapshot, rebuild, maintenance, object*.
//   - Work without quorum: overlay, island*, offline, merge_*.
//
// Invariants:
//   - Applying a command is deterministic. It uses no clock, randomness or map order; times
//     and ids are part of the command.
//   - A command is atomic. A rejected command changes nothing.
//   - A batch and its applied index are written in one transaction, so no entry is applied
//     twice. Nodes at the same index have the same chain hash.
//   - Command numbers, field tags and bucket names are never changed or reused. A node
//     stops at a command that it does not know.
//   - A node without quorum (an island) writes only to an overlay, called the tail in the
//     API. Its commands reach the committed state through [Import], each at most once, and
//     apply only to the state that their authors saw ([Offline]).
//   - Every committed value has a checksum. After corruption is found, all reads and writes
//     fail.
//
// Frozen strings: nodes of different releases must compute identical state and hash chains,
// so text that a command can store must never change. This covers activity details, event
// texts and job reasons. It also covers the errors of [Decode] and of the commands that release
// 0.3 imports, including their helpers in other packages, because Import records them as
// activity details. To reword such an error for users, see storedFormats. Other errors may be
// reworded freely: a new command stores a reason code or a fixed text, never an error's text.
//
// Error names such as NotFound and Conflict are the kinds of [fax.Error]. The "creation
// index" (Born) of an account, group or department is the log index of the command that
// created it.
package ledger
