package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// bucket is the name of a bbolt bucket.
type bucket string

// Buckets and their key -> value layouts. The names are part of the file format.
const (
	inMeta         bucket = "meta"     // see the keys below
	inAccounts     bucket = "accounts" // folded name -> accountRecord
	inNodes        bucket = "nodes"    // name -> fax.Node
	inSites        bucket = "sites"    // folded ID -> SiteRecord
	inTokens       bucket = "tokens"   // hash -> tokenRecord
	inRules        bucket = "rules"    // "=" prefix -> fax.DialRule
	inBlocked      bucket = "blocked"  // number, optionally ending in * -> fax.BlockedNumber
	inSettings     bucket = "settings" // name -> fax.ClusterSetting
	inPolicy       bucket = "policy"   // key, 0, folded site -> fax.PolicyRule
	inNodeSettings bucket = "config"   // see keySettingsVersion
	inStations     bucket = "stations" // number -> Station
	inStationAges  bucket = "lessons"  // u64 time of last update, number -> nothing: stations by age
	inPlan         bucket = "plan"     // folded name -> fax.PlanRule
	inOffices      bucket = "offices"  // node -> Office
	inTrunks       bucket = "trunks"   // name -> Trunk
	inTrunkLessons bucket = "learned"  // trunk name -> []fax.TrunkLesson
	inLineProofs   bucket = "proven"   // "p" name -> LineProof; "r" name 0 node/line -> calls.ProofRow
	inRoutes       bucket = "routes"   // "=" number -> fax.Route
	inRouting      bucket = "routing"  // folded name -> routingRecord
	inForwards     bucket = "forwards" // number -> forwardHistory
	inEnded        bucket = "ended"    // session id -> endedRecord
	inSeats        bucket = "seats"    // seatKey -> Seat
	inVisitors     bucket = "visitors" // folded name -> visitorRecord
	inVisitorIndex bucket = "looks"    // alikePrefix or originPrefix, folded name -> nothing: visitors
	inFormer       bucket = "former"   // u64 departure number -> formerRecord
	inEndings      bucket = "endings"  // endingKey -> nothing: ended sessions by expiry
	inJobs         bucket = "jobs"     // id -> jobRecord
	inQueue        bucket = "queue"    // queueKey -> summary or nothing: jobs by owner or department, state, time
	inReceived     bucket = "received" // id -> receivedRecord
	inDrawers      bucket = "drawers"  // drawerKey -> summary or nothing: received faxes by account or department, time
	inEvents       bucket = "events"   // folded account, 0, seq -> fax.Event
	inEventSeq     bucket = "eventseq" // folded account -> seq of its last event
	inActivity     bucket = "activity" // seq -> fax.Activity
	inDocs         bucket = "docs"     // hash of a referenced document -> nothing, or givenUp
	inRemoved      bucket = "removed"  // fingerprint -> Removed
	inImports      bucket = "imports"  // node, 0, era -> next command number, with landed set after Ashore
	inAlone        bucket = "alone"    // node, 0, job id -> nothing: jobs reserved for an island
	inAsked        bucket = "asked"    // node, 0, job id -> nothing: jobs that wait for the node's Answer
	inDue          bucket = "due"      // deadline, job id -> nothing: waiting jobs

	inSeen     bucket = "seen"     // seenKey -> nothing: seen marks by account
	inViewers  bucket = "seers"    // viewerKey -> nothing: seen marks by fax
	inCounts   bucket = "counts"   // countKey and others -> number; see state.get
	inComments bucket = "comments" // commentKey -> fax.Comment
	inDeleted  bucket = "deleted"  // location.ref -> deletedRecord
	inPrints   bucket = "prints"   // Print.key -> Print; empty after MergeQueues
	inProofs   bucket = "proofs"   // proofKey, attempt, first page -> fax.Proof

	inRetention bucket = "retention" // retentionRecord.key -> retentionRecord
	inHolds     bucket = "holds"     // id of a fax or order -> fax.RetentionHold

	inWebhooks      bucket = "destinations"  // folded name -> webhookRecord
	inDeliveries    bucket = "deliveries"    // lane, u64 -> pending fax.Delivery
	inDelivered     bucket = "delivered"     // lane, u64 -> ended fax.Delivery
	inDeliveryIndex bucket = "deliveryindex" // see byDeliveryID
	inAlarms        bucket = "alarms"        // alarmKey -> fax.Alarm

	inFilingDestinations bucket = "filing" // folded name -> filingDestinationRecord

	inGroups      bucket = "groups"      // folded name -> groupRecord
	inDepartments bucket = "departments" // folded name -> departmentRecord
	inMembers     bucket = "members"     // memberKey -> nothing: the departments of each account
	inPastMembers bucket = "exmembers"   // owner prefix, u64 creation index of the department -> pastMembership
	inRightsIndex bucket = "holders"     // rightPrefix or groupPrefix, folded name -> nothing: accounts by source of rights
	inBooks       bucket = "books"       // folded name of a shared address book -> fax.AddressBook

	inExternal bucket = "external" // externalKey -> name of the account; directoryNodeKey -> nothing

	inMailAccounts bucket = "mailaccounts" // folded account -> fax.MailAccount
	inMailSenders  bucket = "mailsenders"  // address in lower case -> name of the account

	inAPITokens  bucket = "apitokens"  // hash -> apiTokenRecord
	inTokenNames bucket = "tokennames" // tokenKey -> hash

	inDrafts   bucket = "drafts"   // owner prefix, id -> draftRecord
	inPrinters bucket = "printers" // printerOwnerKey -> secret; printerSecretKey -> account name

	inSignatures bucket = "signatures" // owner prefix -> fax.Document

	inLeaves bucket = "leaves" // owner prefix -> leaveRecord

	inAnswers bucket = "answers" // see codesOf, draftsOf and awake
	inCovers  bucket = "covers"  // folded name -> coverRecord

	inConflicts bucket = "conflicts" // owner prefix of the author, id -> conflictRecord

	inUnread bucket = "unread" // Unread.key -> Unread
	inTexts  bucket = "texts"  // hash of a reading -> u64: number of faxes that have it

	inSegments  bucket = "segments"  // see segmentByLast
	inConfirmed bucket = "confirmed" // see confirmedByNode

	inObjects bucket = "objectstore" // see objectByHash

	inStaged bucket = "staged" // Stage.key -> StageOrder

	inProposers bucket = "proposers" // node -> proposer
	inOnce      bucket = "once"      // node, 0, sequence -> Result
)

// buckets lists all buckets; Open creates them.
var buckets = [...]bucket{inMeta, inAccounts, inNodes, inSites, inTokens, inRules, inRoutes, inRouting, inForwards, inEnded,
	inEndings, inJobs, inQueue, inReceived, inDrawers, inEvents, inEventSeq, inActivity, inDocs, inImports, inAlone, inAsked, inDue, inRemoved, inProposers, inOnce,
	inObjects, inStaged, inUnread, inTexts, inSeats, inVisitors, inVisitorIndex, inFormer,
	inGroups, inDepartments, inMembers, inPastMembers, inAPITokens, inTokenNames, inRightsIndex, inBooks, inExternal, inSignatures, inLeaves,
	inSeen, inViewers, inCounts, inComments, inDeleted, inPrints, inBlocked, inSettings, inNodeSettings, inPolicy, inPlan,
	inProofs, inStations, inStationAges, inOffices, inTrunks, inTrunkLessons, inLineProofs,
	inWebhooks, inDeliveries, inDelivered, inDeliveryIndex, inFilingDestinations, inAlarms,
	inMailAccounts, inMailSenders, inRetention, inHolds, inDrafts, inPrinters, inAnswers, inCovers, inConflicts, inSegments, inConfirmed}

// Keys of the meta bucket.
const (
	keyFormat        = "format"   // u16: formatNumber
	keyApplied       = "applied"  // u64: index of the last applied entry; package storage writes it, and "chain"
	keyRevision6     = "rev6"     // nothing: see noteLevel
	keyRevision7     = "rev7"     // likewise
	keyRevision8     = "rev8"     // likewise
	keyRevision9     = "rev9"     // likewise
	keyRevision10    = "rev10"    // likewise
	keyUpgraded      = "upgraded" // u64: the time of the first FinishUpgrade
	keyUpgraded10    = "up10"     // u64: the time of the first FinishUpgrade to Revision10 or later
	keyNeeds         = "needs"    // u64: highest command number in any applied entry
	keySummarized    = "summary1" // u64: the log index that the search summaries reflect
	keyActivity      = "activity" // see activityHead
	keyEnded         = "ended"    // u64: number of stored ended sessions
	keySeats         = "seats"    // u64: number of seats
	keyVoidings      = "voidings" // u64: see Ledger.Voidings
	keyVisits        = "visits"   // visitsRecord: recent new visitors
	keyFormer        = "former"   // u64: total visitors that have left
	keyEra           = "era"      // u64: number of cluster recoveries
	keyEventBase     = "events"   // u64: new events have higher numbers; see SkipEventNumbers
	keyRing          = "ring"     // Ring: gossip keys
	keyTrust         = "trust"    // Trust: generations of the session key and CA
	keyStations      = "stations" // u64: number of stations
	keyPast          = "past"     // Past: progress of collecting station IDs from old faxes
	keyPasswordRules = "words"    // fax.PasswordRules

	keyDeliveries = "deliveries" // u64: last delivery number; with a lane of retainIn appended, the last in that lane
	keyMerged     = "merged"     // present once MergeQueues has been applied

	keyProposers = "proposers" // u64: number of stored proposers
)

// delta buffers the writes of one command. Nothing reaches the transaction before commit,
// so a rejected command leaves no trace.
type delta struct {
	state        state
	index        uint64 // log index of the command
	writes       []write
	latest       map[string]int   // bucket, 0, key -> index of its last write
	byBucket     map[bucket][]int // indexes of the writes
	fault        error            // set if the state is corrupt, which stops the node
	voidsSession bool             // a write may invalidate a session

	parent      *delta            // delta of the enclosing Import, if any
	island      string            // the node that executed the command without quorum, if any
	basis       *basis            // the state that the author saw on that node, if it is recorded
	run         uint64            // Once.Run, or 0 outside a Once
	tentative   uint64            // on an island, Seq of the command's first event for each account; otherwise 0
	eventCounts map[string]uint64 // folded account -> number of tentative events
	orderEnd    *jobRecord        // job that completed an order; the order's event is sent after the job's
	storedFaxes []string          // IDs of the received faxes that the command has stored; see applyWhole
	strayFaxes  []string          // those of them that have strayValues
	cause       stamp             // see noteCause

	// cached holds the results of load for some buckets. Only a query that modifies none of them may set it.
	cached map[bucket]map[string]any
}

type write struct {
	in    bucket
	key   []byte
	value []byte // nil deletes
}

func newDelta(st state, index uint64) *delta {
	return &delta{state: st, index: index, latest: make(map[string]int), byBucket: make(map[bucket][]int)}
}

func (d *delta) get(in bucket, key string) []byte {
	if i, ok := d.latest[string(in)+"\x00"+key]; ok {
		return d.writes[i].value
	}
	if d.parent != nil {
		return d.parent.get(in, key)
	}
	return d.state.get(in, []byte(key))
}

func (d *delta) has(in bucket, key string) bool { return d.get(in, key) != nil }

func (d *delta) put(in bucket, key string, value []byte) {
	if (in == inAccounts || in == inEnded || in == inAPITokens && value == nil) && !d.voidsSession {
		d.voidsSession = true
		d.put(inMeta, keyVoidings, []byte(number64(d.number(inMeta, keyVoidings)+1)))
	}
	d.latest[string(in)+"\x00"+key] = len(d.writes)
	d.byBucket[in] = append(d.byBucket[in], len(d.writes))
	d.writes = append(d.writes, write{in, []byte(key), value})
}

func (d *delta) delete(in bucket, key string) { d.put(in, key, nil) }

// mark writes a key with an empty value.
func (d *delta) mark(in bucket, key string) { d.put(in, key, []byte{}) }

func (d *delta) store(in bucket, key string, record any) {
	if in == inReceived {
		d.storedFaxes = append(d.storedFaxes, key)
		if f, ok := record.(interface{ strayValues() []fax.FieldValue }); ok && len(f.strayValues()) > 0 {
			d.strayFaxes = append(d.strayFaxes, key)
		}
	}
	value, err := marshal(record)
	if err != nil {
		d.fail(in, key, err)
		return
	}
	d.put(in, key, value)
}

// load returns the decoded record, or nil if there is none.
func load[T any](d *delta, in bucket, key string) *T {
	cache := d.cached[in]
	record, ok := cache[key].(*T)
	if !ok {
		record = loadUncached[T](d, in, key)
	}
	if cache != nil {
		cache[key] = record
	}
	return record
}

func loadUncached[T any](d *delta, in bucket, key string) *T {
	value := d.get(in, key)
	if value == nil {
		return nil
	}
	record := new(T)
	if err := unmarshal(value, record); err != nil {
		d.fail(in, key, err)
		return nil
	}
	return record
}

// number reads a stored 8-byte integer. It returns 0 if the key does not exist.
func (d *delta) number(in bucket, key string) uint64 {
	value := d.get(in, key)
	if value == nil {
		return 0
	}
	if len(value) != 8 {
		d.fail(in, key, errors.New("not 8 bytes long"))
		return 0
	}
	return binary.BigEndian.Uint64(value)
}

// all returns the records of a bucket in key order. It ignores the delta's own writes.
func all[T any](d *delta, in bucket) []T {
	records, err := scan[T](d.state, in, "", 0)
	if err != nil {
		d.fail(in, "", err)
	}
	return records
}

// size counts the keys with the given prefix without decoding their records. It ignores the
// delta's own writes.
func (d *delta) size(in bucket, prefix string) (n int) {
	c := d.state.cursor(in)
	for k, _ := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix); k, _ = c.Next() {
		n++
	}
	return n
}

// keys returns the sorted keys with the given prefix, including the delta's own writes.
func (d *delta) keys(in bucket, prefix string) []string {
	found := map[string]bool{}
	c := d.state.cursor(in)
	for k, _ := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix); k, _ = c.Next() {
		found[string(k)] = true
	}
	for u := d; u != nil; u = u.parent {
		for _, i := range u.byBucket[in] {
			if key := u.writes[i].key; hasPrefix(key, prefix) {
				found[string(key)] = true
			}
		}
	}
	maps.DeleteFunc(found, func(key string, _ bool) bool { return !d.has(in, key) })
	return slices.Sorted(maps.Keys(found))
}

func (d *delta) fail(in bucket, key string, err error) {
	if d.fault == nil {
		d.fault = damaged(in, key, err)
	}
}

func damaged(in bucket, key string, err error) error {
	return fmt.Errorf("ledger record %q in bucket %s is damaged: %w", key, in, err)
}

func (d *delta) commit() error {
	d.indexRights()
	d.indexVisitors()
	if d.fault != nil {
		return d.fault
	}
	for _, w := range d.writes {
		if err := d.state.put(w.in, w.key, w.value); err != nil {
			return fmt.Errorf("cannot write ledger record %q in bucket %s: %w", w.key, w.in, err)
		}
	}
	return nil
}

// scan returns up to limit records (0 for all) with the given key prefix, in key order.
func scan[T any](st state, in bucket, prefix string, limit int) ([]T, error) {
	var records []T
	err := each(st, in, prefix, func(record T) bool {
		records = append(records, record)
		return len(records) != limit
	})
	return records, err
}

// each calls fn for each record with the given key prefix until fn returns false.
func each[T any](st state, in bucket, prefix string, fn func(T) bool) error {
	c := st.cursor(in)
	for k, v := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix); k, v = c.Next() {
		var record T
		if err := unmarshal(v, &record); err != nil {
			return damaged(in, string(k), err)
		}
		if !fn(record) {
			return nil
		}
	}
	return nil
}

func hasPrefix(key []byte, prefix string) bool {
	return len(key) >= len(prefix) && string(key[:len(prefix)]) == prefix
}

// Keys. A zero byte separates their parts, because names cannot contain one
// (fax.CheckName). Numbers are big-endian so that keys sort numerically.

func number64(n uint64) string { return string(binary.BigEndian.AppendUint64(nil, n)) }

func (o owner) prefix() string { return fax.Fold(o.Name) + "\x00" + number64(o.Born) }

func queueKey(o owner, s fax.State, submitted fax.Millis, id string) string {
	return queuePrefix(o, s) + number64(uint64(submitted)) + id
}

func queuePrefix(o owner, s fax.State) string { return o.prefix() + string(s) + "\x00" }

func drawerKey(o owner, at fax.Millis, id string) string {
	return drawerPrefix(o) + number64(uint64(at)) + id
}

func drawerPrefix(o owner) string { return o.prefix() + "\x00" }

func eventKey(account string, seq uint64) string {
	return fax.Fold(account) + "\x00" + number64(seq)
}
