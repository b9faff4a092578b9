package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskImportFax stores a fax from the archive of another server.
var AskImportFax = safe[ImportFax, Imported]("import-fax", administrators, "without uploads, only reports what would happen")

// ImportFax holds a fax of another server, and the uploads with its pages in order.
type ImportFax struct {
	Fax     fax.Import `msgpack:"f"`
	Uploads []string   `msgpack:"u,omitempty"`
}

// Check implements Message.
func (m *ImportFax) Check() error {
	var f validator
	f.check(m.Fax.Check())
	f.texts("the uploads", m.Uploads, fax.MaxDocuments, MaxID)
	return f.err
}

// Imported holds the ID of an imported fax, and the outcome.
type Imported struct {
	ID      string            `msgpack:"id"`
	Outcome fax.ImportOutcome `msgpack:"o"`
}

// Check implements Message.
func (m *Imported) Check() error {
	var f validator
	f.id("the fax ID", m.ID)
	f.text("the outcome", string(m.Outcome), fax.MaxName)
	return f.err
}
