// Package ledger implements the cluster's replicated state machine, which holds accounts,
// rules, members, jobs, received faxes, events and the activity record. Package consensus
// delivers commands to it through Raft, and package internal/storage keeps the state on disk.
//
// A command is a struct with an apply method, which writes to a delta, and a row in commandTable.
//
// # Files
//
// Each file is named after one of the families below, and then after its subject. Most hold the
// commands, records and queries of that subject. The test of file names in test/floors takes the
// families from these paragraphs.
//
// core_* is the state machine itself: applying and encoding commands, commandTable, the buckets
// (core_delta), deduplication, change logs, snapshots and the file format. It also has the rules
// between releases (core_compatibility, core_upgrade, core_frozen_errors), and the basic command
// types and queries of all families (core_commands, core_queries, core_dependents).
//
// cluster_* describes the installation: members, join tokens, key rotation, sites and branches,
// settings and policy, SIP trunks and the proofs of lines, and the steps after a restore.
//
// account_* has people and programs: accounts, groups, departments, helpdesks, applications and
// visitors; passwords, second factors, API tokens and sessions; accounts of an identity provider;
// signatures and the permissions of address books; blocking and offboarding.
//
// job_* has outgoing faxes: drafts, submission, orders to several numbers, attempts and their
// evidence, resending, and faxes that may have been sent unrecorded. It also has the data that
// sending needs: the dial plan, cover pages, sender IDs and the known remote stations.
//
// received_* has incoming faxes: their record and lists, routing rules, the owners of numbers,
// forwarding and junk; assigning, transferring and withdrawing them; titles, labels, rotation
// and splitting.
//
// fax_* has what jobs and received faxes share: cabinets, trays and read marks, comments, answer
// codes, text recognition, search, the event "changed", and the import from another fax server.
//
// task_* has the open work on a fax. task_turns, task_handovers and task_absence derive whose turn
// it is. task_graph reads that as tasks, task_view selects the caller's, and [ActOnTask]
// (task_command, task_actions, task_moves) changes them. The rest are the inbox lists, deputies,
// leavers, prepared replies, the timeline, Undo, reminders and escalation.
//
// filing_* has the papers that people file in a records system: destinations and their lookups,
// [FileFax], the record of each filing, surplus copies and runs of refusals. The task that waits
// for a filing is in task_filings.
//
// delivery_* has everything that is sent out: events for clients, alarms, and the one queue for
// webhooks, mail, prints, folders and filed papers. Exported names call a webhook a Destination,
// and a records system a FilingDestination.
//
// archive_* decides what is kept, where and for how long: the activity record and its segments,
// retention, deletion and tombstones, references to documents, and copies in an object store.
//
// island_* has the work without quorum: which commands an island may execute, the overlay that
// holds their effects, their import, and the conflicts of a merge.
//
// # Rules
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
