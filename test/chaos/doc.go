//go:build linux

// Command chaos injects faults into a cluster of real faxmeshd processes under client load,
// heals it, and checks that no fax was lost or sent twice.
//
//	go run ./test/chaos [-nodes 2|3|5] [-branches N] [-duration 60s] [-seed S] [-faults LIST] [-each] [-json]
//
// Each node runs in its own network namespace, on a simulated network that can drop, delay,
// throttle or cut traffic in each direction. Its file system is small enough to fill, and
// chaos intercepts fsync so that the disk can be slow, hang, fail or lose unflushed writes. The seed
// determines the faults, their order and their lengths, but not which node leads. -list prints all
// faults, and -each injects all. Fax machines on a simulated telephone exchange
// record every confirmed page.
//
// The summary (one line with -json) has these fields:
//   - lost, duplicated: data that was lost, and pages that arrived twice.
//   - in_flight_repeats, late_repeats, cut_repeats: last pages of a call that were resent
//     because the sender missed the confirmation: its process died, it was frozen or
//     starved of CPU, or the line dropped.
//   - given_up: faxes that a recovery reported as lost, or that a lost site was still receiving.
//   - violations: a description of each failed check.
//   - linearizable, owners: porcupine's results for concurrent account and job requests,
//     and for the ownership of call attempts. Each is "Ok", "Illegal", or "Unknown" after a
//     timeout, which also fails the run.
//   - address_books: the time for an edit to reach all nodes, before the first fault and
//     after each degraded link (bounded), and the number of entries edited under clock skew
//     and then corrected.
//   - unavailable_ms, longest_unavailable_ms: the total and the longest (bounded) of the
//     periods over one second in which no write committed although a majority was running
//     and connected.
//   - no_majority_ms: the time without such a majority.
//   - unavailable: the same by fault; after_heal_ms (bounded) is the part after healing.
//   - unavailable_worst: the outage that was longest relative to its limit.
//   - back_after_ms: by fault, the time from its end until every node had committed a write.
//
// During a fault that leaves a healthy majority, the limit is 3 s if the leader may be
// dead, 5 s if it may hang or be partitioned, and 10 s for slow readers, lost leadership
// transfers, removals and year-long absences. Limits scale with the measured slowdown of
// the machine. After a slow disk, a disk pause or CPU starvation, no process may have exited,
// and every node must commit a write within 10 s. The same limit applies after an address change
// and during a DNS outage. This command injects one fault of each of these five kinds, in two
// to three minutes:
//
//	go run ./test/chaos -each -faults 'disk-pauses-*,moved*,dns-outage,disk-slow-*,starve-*' -seed 1
//
// Four faults leave one node's links half working for a minute or more. Every node must accept each
// fax within 30 s, and an alarm must name the node, except that a long round trip must raise none.
// Runs of less than a minute include them only on request:
//
//	go run ./test/chaos -each -faults long-trip,lasting-one-way,no-new-connections,lasting-flap
//
// The faults absent-* take one node out of service for 25 s: its disk hangs, is full or read-only, or it is
// silent or stopped. The others must accept each fax within 10 s. A cluster of two gets only these, kills,
// restarts and dropped calls:
//
//	go run ./test/chaos -nodes 2 -each
//
// The fault stop-beside-absent kills or freezes as many main nodes as the quorum can spare, and then stops
// and restarts each other main node in turn. Writes must continue.
//
// -branches adds nodes at branches, and leaves out the faults that assume that any node may vote. After each
// fault, the main nodes must have all votes again within a minute. With one or two main nodes, a branch has to
// borrow the vote during a stop. The fault branches-fail kills all branches at once:
//
//	go run ./test/chaos -nodes 3 -branches 2 -each -faults stop-beside-absent,branches-fail,absent-stopped-leader
//
// With -sites the only fault is the permanent loss of the first site, during calls. Every
// accepted and every filed fax must then open at every other node; site_loss has the counts:
//
//	go run ./test/chaos -sites 2+1+1 -duration 40s
//
// The exit status is 0 if every check passes, 1 if one fails, and 2 if chaos could not run.
// After a failure, the reported directory holds the histories and each node's files and
// log. A fault that this machine cannot inject is reported as not run, never as passed.
package main
