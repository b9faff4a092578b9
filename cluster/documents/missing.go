package documents

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// The admin RPCs behind Admin. Each does a bounded amount of work.
const (
	methodScan    = "documents-scan"    // a cursor; returns a Scan
	methodUses    = "documents-uses"    // a usesRequest; returns a usesPage
	methodSpare   = "documents-spare"   // up to maxUseHashes hashes; returns the spare originals
	methodRestore = "documents-restore" // a hash; returns whether a record still references it
	methodAccept  = "documents-accept"  // up to ledger.MaxGivenUp hashes; returns those given up
)

const (
	scanSize     = 4096   // documents per Scan
	maxUseHashes = 50_000 // per usesRequest, to fit peer.MaxBody
	maxUses      = 2000   // a usesPage ends with the batch of records that reaches this number
	maxUseBatch  = 250    // batches of records per usesPage
)

// Scan is the result of comparing some of the ledger's references with the nodes' documents.
type Scan struct {
	Missing  []string `json:"missing"`  // on no node that responded
	GivenUp  []string `json:"given_up"` // likewise, but the loss has been accepted
	Regained []string `json:"regained"` // given up, but stored again
	Silent   []string `json:"silent"`   // members that did not respond, if a document was not found
	Next     string   `json:"next"`     // cursor of the next scan; "" after the last document
	Archived int      `json:"archived"` // documents of the whole cluster that are taken to be in the object store
}

// Scan checks the next referenced documents after a cursor, which is "" at first.
func (d *Documents) Scan(ctx context.Context, cursor string) (Scan, error) {
	var hashes []string
	for hash, err := range d.cfg.Ledger.DocumentHashes(cursor) {
		if err != nil {
			return Scan{}, err
		}
		if hashes = append(hashes, hash); len(hashes) == scanSize {
			break
		}
	}
	s, err := d.Check(ctx, hashes)
	if len(hashes) == scanSize {
		s.Next = hashes[scanSize-1]
	}
	store, errStore := d.cfg.Ledger.ObjectStore()
	s.Archived = store.Archived()
	return s, cmp.Or(err, errStore)
}

// Check is like Scan for the given documents. It ignores those that no record references.
func (d *Documents) Check(ctx context.Context, hashes []string) (s Scan, err error) {
	absent, silent := d.Unheld(ctx, hashes)
	slices.Sort(absent)
	// Read the references last: a document may have been deleted while the nodes were asked.
	needed, givenUp, err := d.cfg.Ledger.ClassifyDocuments(hashes)
	if err != nil {
		return s, err
	}
	isHeld := func(hash string) bool {
		_, found := slices.BinarySearch(absent, hash)
		return !found
	}
	s.Missing, s.Silent = slices.DeleteFunc(needed, isHeld), silent
	for _, hash := range givenUp {
		if isHeld(hash) {
			s.Regained = append(s.Regained, hash)
		} else {
			s.GivenUp = append(s.GivenUp, hash)
		}
	}
	return s, ctx.Err()
}

// Excuse returns those of the missing documents that a record depends on. The others are spare
// originals, which it gives up if every member has responded.
func (d *Documents) Excuse(ctx context.Context, missing []string, allResponded bool) (needed []string, err error) {
	spare, needed, err := d.cfg.Ledger.SplitSpare(ctx, missing)
	for part := range slices.Chunk(spare, ledger.MaxGivenUp) {
		if err == nil && allResponded {
			_, err = d.cfg.Propose(ctx, ledger.GiveUp{Documents: part, By: d.cfg.Name, At: fax.At(time.Now())})
		}
	}
	return needed, err
}

// HandleAdmin registers the RPCs of Admin with handle, which must admit only local callers. fresh
// is the read barrier of the ledger.
func (d *Documents) HandleAdmin(handle func(string, func(context.Context, []byte) ([]byte, error)), fresh func(context.Context) error) {
	handle(methodScan, jsonHandler(func(ctx context.Context, cursor string) (Scan, error) {
		if err := fresh(ctx); err != nil { // an outdated ledger lists deleted faxes
			return Scan{}, fax.Errorf(fax.Unavailable, "node %s cannot tell which documents are missing (%v); retry later; if it has no quorum, start the other nodes, or use faxmeshd recover", d.cfg.Name, err)
		}
		return d.Scan(ctx, cursor)
	}))
	handle(methodUses, jsonHandler(d.uses))
	handle(methodSpare, jsonHandler(func(ctx context.Context, hashes []string) ([]string, error) {
		spare, _, err := d.cfg.Ledger.SplitSpare(ctx, hashes)
		return spare, err
	}))
	handle(methodRestore, jsonHandler(d.replicateRestored))
	handle(methodAccept, jsonHandler(d.acceptLoss))
}

func jsonHandler[Q, R any](f func(context.Context, Q) (R, error)) func(context.Context, []byte) ([]byte, error) {
	return func(ctx context.Context, body []byte) ([]byte, error) {
		var request Q
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, fax.Errorf(fax.Invalid, "malformed request: %v", err)
		}
		response, err := f(ctx, request)
		if err != nil {
			return nil, err
		}
		return json.Marshal(response)
	}
}

type usesRequest struct {
	Hashes []string `json:"hashes"` // sorted
	Cursor []byte   `json:"cursor"` // of ledger.DocumentUses
}

type usesPage struct {
	Uses []ledger.DocumentUse `json:"uses"`
	Next []byte               `json:"next"`
}

// uses returns the next references to the requested documents.
func (d *Documents) uses(ctx context.Context, q usesRequest) (usesPage, error) {
	page := usesPage{Next: q.Cursor}
	for range maxUseBatch {
		uses, next, err := d.cfg.Ledger.DocumentUses(page.Next)
		if err != nil {
			return page, err
		}
		for _, u := range uses {
			if _, wanted := slices.BinarySearch(q.Hashes, u.Hash); wanted {
				page.Uses = append(page.Uses, u)
			}
		}
		if page.Next = next; next == nil || len(page.Uses) >= maxUses || ctx.Err() != nil {
			break
		}
	}
	return page, ctx.Err()
}

// replicateRestored copies a document that was put into this node's store to other nodes, and
// records that. It returns false if the document's records have been deleted meanwhile.
func (d *Documents) replicateRestored(ctx context.Context, hash string) (bool, error) {
	if named, err := d.cfg.Ledger.NamesDocument(hash); !named || err != nil {
		return false, err
	}
	content, err := d.store.Open(hash)
	if err != nil {
		return false, err
	}
	defer content.Close()
	if _, copies, err := d.Put(ctx, content); copies == 0 { // repair adds missing copies
		return false, err
	}
	d.cfg.Island.Note("document-restored", hash, "from a backup")
	return true, nil
}

// acceptLoss gives up those of the documents that no member has, and returns them.
func (d *Documents) acceptLoss(ctx context.Context, hashes []string) ([]string, error) {
	s, err := d.Check(ctx, hashes)
	if err != nil || len(s.Missing) == 0 {
		return nil, err
	}
	if len(s.Silent) > 0 {
		return nil, fax.Errorf(fax.Conflict, "node %s does not respond and may have the documents; start or remove it first", s.Silent[0])
	}
	_, err = d.cfg.Propose(ctx, ledger.GiveUp{Documents: s.Missing, By: d.cfg.Name, At: fax.At(time.Now())})
	return s.Missing, err
}
