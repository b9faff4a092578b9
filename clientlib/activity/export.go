package activity

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxLine is the maximum length in bytes of a line in an export, far more than any real
// line.
const MaxLine = 64 << 10

// encodeLine returns the canonical encoding of an export's header or entry. Verify accepts
// no other encoding.
func encodeLine(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("write export: %w", err)
	}
	return b.Bytes(), nil
}

// Writer writes an export, entry by entry.
type Writer struct {
	w     io.Writer
	head  fax.ActivityHead
	seq   uint64
	chain string
}

// NewWriter writes the export's signed header to w and returns a Writer for the entries.
func NewWriter(w io.Writer, head fax.ActivityHead) (*Writer, error) {
	if err := checkHead(head); err != nil {
		return nil, err
	}
	x := &Writer{w: w, head: head, seq: head.First - 1, chain: head.Before}
	return x, x.write(head)
}

func (x *Writer) write(v any) error {
	b, err := encodeLine(v)
	if err != nil {
		return err
	}
	if _, err := x.w.Write(b); err != nil {
		return fmt.Errorf("write export: %w", err)
	}
	return nil
}

// Next returns the sequence number of the next entry, or 0 after the last.
func (x *Writer) Next() uint64 {
	if x.seq == x.head.Last {
		return 0
	}
	return x.seq + 1
}

// Add writes the next entry. It rejects an entry that breaks the hash chain, so that a
// corrupt record is never exported as valid.
func (x *Writer) Add(a fax.Activity) error {
	if a.Vouched != "" && a.Seq == x.Next() && !follows(x.head, x.chain, a) {
		return fmt.Errorf("node %s started the export but did not sign redacted entry %d, perhaps because the client switched to another node; export again", x.head.Node, a.Seq)
	}
	if a.Seq != x.Next() || !follows(x.head, x.chain, a) || a.Seq == x.head.Last && a.Chain != x.head.End {
		return fmt.Errorf("the node's activity record is corrupt: entry %d breaks the hash chain after entry %d; run faxmeshd status on the node", a.Seq, x.seq)
	}
	x.seq, x.chain = a.Seq, a.Chain
	a.Values, a.Former = nil, false // the hash does not cover them
	return x.write(a)
}

// Verify checks that an export is complete, unmodified, in order and signed. It calls
// visit, if not nil, for each activity entry whose hash is correct. Errors include the line
// number.
func Verify(r io.Reader, visit func(fax.Activity)) (fax.ActivityHead, error) {
	v, head, err := readHead(r)
	if err != nil {
		return head, err
	}
	return head, v.entries(head, visit)
}

func readHead(r io.Reader) (*verifier, fax.ActivityHead, error) {
	v := &verifier{in: bufio.NewReaderSize(r, MaxLine)}
	var head fax.ActivityHead
	if err := v.next(&head); err != nil {
		return v, head, v.wrapError(err)
	}
	if err := checkHead(head); err != nil {
		return v, head, v.wrapError(err)
	}
	return v, head, nil
}

func (v *verifier) entries(head fax.ActivityHead, visit func(fax.Activity)) error {
	seq, chain := head.First-1, head.Before
	for {
		var a fax.Activity
		err := v.next(&a)
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = checkEntry(head, seq, chain, a)
		}
		if err != nil {
			return v.wrapError(err)
		}
		seq, chain = a.Seq, a.Chain
		if visit != nil {
			visit(a)
		}
	}
	if seq != head.Last {
		return fmt.Errorf("the export is truncated: it ends after line %d with entry %d; entries %d to %d are missing", v.line, seq, seq+1, head.Last)
	}
	return nil
}

// checkEntry checks that entry a directly follows the entry with number prevSeq and hash
// prevHash.
func checkEntry(head fax.ActivityHead, prevSeq uint64, prevHash string, a fax.Activity) error {
	switch {
	case a.Values != nil || a.Former:
		return fmt.Errorf("entry %d has been changed: it has a field that exports do not have", a.Seq)
	case a.Seq > head.Last:
		return fmt.Errorf("entry %d was inserted after signing: the signature covers entries only up to %d", a.Seq, head.Last)
	case a.Seq > prevSeq+1:
		return fmt.Errorf("entry %d comes after entry %d: entries are missing or out of order", a.Seq, prevSeq)
	case a.Seq <= prevSeq:
		return fmt.Errorf("entry %d comes after entry %d: it was inserted or is out of order", a.Seq, prevSeq)
	case !follows(head, prevHash, a):
		return fmt.Errorf("entry %d does not follow entry %d in the hash chain: one of the two has been changed", a.Seq, prevSeq)
	case a.Seq == head.Last && a.Chain != head.End:
		return fmt.Errorf("entry %d is not the one that was signed: this entry or an earlier one has been changed", a.Seq)
	}
	return nil
}

type verifier struct {
	in   *bufio.Reader
	line int // number of the last line read
}

func (v *verifier) wrapError(err error) error {
	if errors.Is(err, io.EOF) {
		return errors.New("the export is empty")
	}
	return fmt.Errorf("line %d: %w", v.line, err)
}

// next decodes one line of an export. It requires the canonical encoding, because other
// programs could interpret an ambiguous line differently.
func (v *verifier) next(dst any) error {
	text, err := v.in.ReadSlice('\n')
	switch {
	case errors.Is(err, io.EOF) && len(text) == 0:
		return io.EOF
	case errors.Is(err, io.EOF):
		v.line++
		return errors.New("the export line is truncated")
	case errors.Is(err, bufio.ErrBufferFull):
		v.line++
		return fmt.Errorf("the export line is longer than %d bytes", MaxLine)
	case err != nil:
		v.line++
		return err
	}
	v.line++
	if err := json.Unmarshal(text, dst); err != nil {
		return fmt.Errorf("invalid export line: %w", err)
	}
	again, err := encodeLine(dst)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, text) {
		return errors.New("the export line has been changed: its formatting differs from the original")
	}
	return nil
}

// ErrOtherAuthority is the error of Extend for exports that differ only in their CA. A cluster
// replaces its CA when a node is removed, but anyone can also sign a continuation with a CA of their
// own. A caller may ignore the error if it trusts the CA of the newer export.
var ErrOtherAuthority = errors.New("the exports are from two clusters, or the cluster has replaced its CA")

// Extend verifies two exports and returns their headers. It checks that they are from the same
// cluster, and that the newer export continues the older one without changing any entry.
func Extend(older, newer io.Reader) (was, is fax.ActivityHead, err error) {
	v, is, err := readHead(newer)
	if err != nil {
		return was, is, fmt.Errorf("cannot verify the newer export: %w", err)
	}
	// Compare every shared entry: the chain value of a redacted entry does not prove the
	// entries before it.
	before, now, met, expired := sha256.New(), sha256.New(), "", false
	if was, err = Verify(older, func(a fax.Activity) {
		if a.Seq >= is.First && a.Seq <= is.Last {
			io.WriteString(before, a.Chain)
		}
	}); err != nil {
		return was, is, fmt.Errorf("cannot verify the older export: %w", err)
	}
	if err = v.entries(is, func(a fax.Activity) {
		if a.Seq >= was.First && a.Seq <= was.Last {
			io.WriteString(now, a.Chain)
		}
		if a.Seq == was.Last {
			met = a.Chain
		}
		expired = expired || a.What == Expiry && a.Object == is.Before
	}); err != nil {
		return was, is, fmt.Errorf("cannot verify the newer export: %w", err)
	}
	if is.First == was.Last+1 {
		met = is.Before
	}
	switch {
	case was.Cluster != is.Cluster:
		err = fmt.Errorf("the exports are from two clusters: %s with CA %.16s… and %s with CA %.16s…", was.Cluster, Fingerprint(was), is.Cluster, Fingerprint(is))
	case is.Last < was.Last:
		err = fmt.Errorf("the newer export ends with entry %d, before the older one, which ends with entry %d: entries were removed, or the two files are in the wrong order", is.Last, was.Last)
	case met == "" && expired:
		err = fmt.Errorf("the exports cannot be compared: the older one ends with entry %d, "+
			"and the entries up to %d had outlived their retention period when the newer one was made; "+
			"verify each file alone",
			was.Last, is.First-1)
	case met == "":
		err = fmt.Errorf("the newer export begins with entry %d, but the older one ends with entry %d: export again from an earlier entry", is.First, was.Last)
	case met != was.End, !bytes.Equal(before.Sum(nil), now.Sum(nil)):
		err = fmt.Errorf("entry %d or an earlier one differs between the exports: the record was changed, or the cluster was restored from a backup made before the older export", was.Last)
	case !bytes.Equal(was.Authority, is.Authority):
		err = fmt.Errorf("%w: the older one has CA %.16s…, the newer one %.16s…", ErrOtherAuthority, Fingerprint(was), Fingerprint(is))
	}
	return was, is, err
}
