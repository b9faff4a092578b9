package ledger

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on command deduplication.
const (
	MaxOpen      = 4096   // span of sequence numbers that a node may have in flight
	MaxProposers = 10_000 // nodes; beyond this, the least recently active is evicted
	OnceOverhead = 256    // bytes of a Once besides its command
)

// Void is the reason why a [Once] command was discarded without being executed.
type Void uint8

// Values of Void.
const (
	VoidNot        Void = iota // executed, now or earlier
	VoidPassed                 // the node had already stopped retrying the command
	VoidEarlierRun             // the node has restarted since; Result.Run is its current run
)

var (
	errPassed     = fax.Errorf(fax.Conflict, "the change was not applied, because the requesting node had stopped waiting for it; retry if it is still needed")
	errEarlierRun = fax.Errorf(fax.Conflict, "the change was not applied, because the requesting node has restarted since it made the request")
	errNested     = errors.New("a numbered command holds another one")
)

// proposer tracks the numbering of one node's Once commands. Their results are stored
// separately.
type proposer struct {
	Run   uint64 `msgpack:"r"`
	Low   uint64 `msgpack:"l"` // lower sequence numbers will not be retried
	Index uint64 `msgpack:"i"` // log index of its last command
}

// decodeInner decodes the wrapped command, so that an unknown command stops the node even
// when it is wrapped.
func (c Once) decodeInner() (Command, error) {
	if n, ok := numberOf(c.Command); ok && n == commandNumber(Once{}) {
		return nil, errNested
	}
	var err error
	if c.inner, err = Decode(c.Command); errors.Is(err, ErrUnknownCommand) {
		return nil, err
	}
	c.decodeErr = err
	return c, nil
}

// Within returns c without its wrappers, [Once] and [Offline].
func Within(c Command) Command {
	c = WithinOnce(c)
	if offline, ok := c.(Offline); ok && offline.inner != nil {
		return offline.inner
	}
	return c
}

// WithinOnce unwraps c if it is a Once, the wrapper that deduplicates retries. Otherwise it
// returns c.
func WithinOnce(c Command) Command {
	if once, ok := c.(Once); ok && once.inner != nil {
		return once.inner
	}
	return c
}

// apply always fails: it is reached only if this deduplication wrapper is nested in another
// command. Valid wrappers go through execute or importOnce.
func (c Once) apply(*delta) (*fax.Job, error) {
	return nil, fax.Errorf(fax.Invalid, "a Once command cannot be nested in another command")
}

// execute applies the wrapped command unless it was applied before. The result is stored until
// the proposing node has received it.
func (c Once) execute(st state, index uint64) (Result, error) {
	d := newDelta(st, index)
	void := Result{Index: index}
	if err := c.check(); err != nil {
		return void, refusal(&void, err)
	}
	p := load[proposer](d, inProposers, c.Node)
	switch {
	case d.fault != nil:
		return Result{}, d.fault
	case p != nil && c.Run < p.Run:
		void.Void, void.Run = VoidEarlierRun, p.Run
		return void, refusal(&void, errEarlierRun)
	case p != nil && c.Run == p.Run && c.Seq < p.Low:
		void.Void = VoidPassed
		return void, refusal(&void, errPassed)
	case p != nil && c.Run == p.Run:
		if r := load[Result](d, inOnce, c.key(c.Seq)); r != nil || d.fault != nil {
			return orZero(r), d.fault
		}
	}
	d.run = c.Run
	r, err := execute(d, c.inner)
	switch {
	case d.fault != nil || err != nil:
		return r, errors.Join(d.fault, err)
	case r.Err != nil:
		d = newDelta(st, index) // discard the rejected command's writes
	}
	c.storeResult(d, p, r)
	if d.fault != nil {
		return r, d.fault
	}
	return r, d.commit()
}

func orZero[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// check validates a Once's sequence numbers and wrapped command. Retrying cannot fix its
// errors.
func (c Once) check() error {
	switch err := fax.CheckName("node", c.Node); {
	case err != nil:
		return err
	case c.Run == 0 || c.Open == 0 || c.Seq < c.Open || c.Seq-c.Open >= MaxOpen:
		return fax.RewordedErrorf(fax.Invalid,
			"command sequence number %d (node run %d) is out of range: only %d numbers are valid, starting at that of the oldest pending command, %d",
			c.Seq, c.Run, MaxOpen, c.Open)
	case c.decodeErr != nil:
		return fax.Errorf(fax.Invalid, "the command cannot be read: %v", c.decodeErr)
	}
	return nil
}

// storeResult stores r and deletes results that can no longer be requested.
func (c Once) storeResult(d *delta, p *proposer, r Result) {
	next := proposer{Run: c.Run, Low: c.Open, Index: d.index}
	switch {
	case p == nil:
		d.addProposer()
	case p.Run != c.Run:
		d.dropResults(c.Node, maxSeq)
	default:
		next.Low = max(p.Low, c.Open)
		if c.Seq >= MaxOpen {
			next.Low = max(next.Low, c.Seq-MaxOpen+1)
		}
		if next.Low > p.Low {
			d.dropResults(c.Node, next.Low)
		}
	}
	d.store(inProposers, c.Node, next)
	d.store(inOnce, c.key(c.Seq), r)
}

// maxSeq is greater than every sequence number.
const maxSeq = 1<<64 - 1

func (d *delta) dropResults(node string, below uint64) {
	prefix := node + "\x00"
	c := d.state.cursor(inOnce)
	for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix) && string(k) < prefix+number64(below); k, _ = c.Next() {
		d.delete(inOnce, string(k))
	}
}

// addProposer makes room for another node's deduplication state. At MaxProposers it evicts
// the least recently active node.
func (d *delta) addProposer() {
	if n := d.number(inMeta, keyProposers); n < MaxProposers {
		d.put(inMeta, keyProposers, []byte(number64(n+1)))
		return
	}
	var oldest string
	first := uint64(maxSeq)
	c := d.state.cursor(inProposers)
	for k, v := c.Seek(nil); k != nil; k, v = c.Next() {
		var p proposer
		if err := unmarshal(v, &p); err != nil {
			d.fail(inProposers, string(k), err)
			return
		}
		if p.Index < first {
			oldest, first = string(k), p.Index
		}
	}
	d.dropResults(oldest, maxSeq)
	d.delete(inProposers, oldest)
}

func (c Once) key(seq uint64) string { return c.Node + "\x00" + number64(seq) }

// RunOf returns a counter that increases with each start of a node, or 0 if none of its
// commands was applied. See [Once].
func (l *Ledger) RunOf(node string) (run uint64, err error) {
	err = inspect(l.viewCommitted, func(d *delta) {
		if p := load[proposer](d, inProposers, node); p != nil {
			run = p.Run
		}
	})
	return run, err
}

// ProposerOf returns the node that proposed an encoded command. ok is false if the command
// lacks the deduplication wrapper, [Once].
func ProposerOf(data []byte) (node string, ok bool) {
	if n, known := numberOf(data); !known || n != commandNumber(Once{}) || len(data) > sizeLimit(n) {
		return "", false
	}
	var c Once
	if err := unmarshal(data[2:], &c); err != nil {
		return "", false
	}
	return c.Node, true
}
