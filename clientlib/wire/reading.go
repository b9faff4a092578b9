package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for the recognized text and bar codes of faxes.
var (
	AskReading         = list[ByID]("reading", func(a *Reading) *[]ReadingPart { return &a.Parts }, Who{Scopes: fax.ScopeView})
	AskReadExisting    = safe[Done, Done]("read-existing", administrators, "starts reading the faxes that have no text")
	AskReadingProgress = safe[Done, ReadingProgress]("reading-progress", administrators)
	AskTextIndex       = safe[Done, TextIndex]("text-index", Who{Scopes: fax.ScopeView})
)

// TextIndex is the state of the node's search index for the text of faxes.
type TextIndex struct {
	Incomplete bool `msgpack:"i,omitempty"` // searches may miss words on the pages of some faxes
	Unread     int  `msgpack:"u,omitempty"` // faxes that the caller may see and whose text has yet to be read
}

// Check implements Message.
func (*TextIndex) Check() error { return nil }

// Reading is one batch of the parts of a fax's reading. There is at least one part in all.
type Reading struct {
	Parts []ReadingPart `msgpack:"i"`
}

// ReadingPart is a piece of a reading, whose pages may each exceed a frame.
type ReadingPart struct {
	State fax.ReadingState `msgpack:"s"`           // read, codes-only, pending or unread
	Data  []byte           `msgpack:"d,omitempty"` // the next bytes of gzip-compressed JSON, as in the HTTP API's /faxes/{id}/words
}

// Check implements Message.
func (r *Reading) Check() error {
	var f validator
	for _, p := range r.Parts {
		f.text("the reading's state", string(p.State), fax.MaxName)
	}
	return f.err
}

// ReadingProgress is the response to AskReadingProgress.
type ReadingProgress struct {
	Progress fax.ReadingProgress `msgpack:"p"`
}

// Check implements Message.
func (*ReadingProgress) Check() error { return nil }
